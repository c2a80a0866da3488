package org.pgwatchdog.bridge.conf;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.pgwatchdog.bridge.conf.BridgeSettings.Backend;
import org.pgwatchdog.bridge.conf.BridgeSettings.HealthCheck;
import org.pgwatchdog.bridge.conf.BridgeSettings.Login;
import org.pgwatchdog.bridge.conf.Parameter.Index;

/// Defines, reads and checks the parameters of the backends and of their health checks.
record BackendSection(ConfigValues configValues) {
    /// The parameters of Pgpool-II.
    static final List<Parameter> NATIVE =
            List.of(
                    Parameter.text("backend_hostname", "").indexed(Index.REQUIRED),
                    Parameter.port("backend_port", 0).indexed(Index.REQUIRED),
                    Parameter.of("backend_weight", new Kind.Real(1e8), "1").indexed(Index.REQUIRED),
                    Parameter.text("backend_data_directory", "").indexed(Index.REQUIRED),
                    Parameter.text("backend_application_name", "").indexed(Index.REQUIRED),
                    Parameter.of(
                                    "backend_flag",
                                    new Kind.Text(
                                            text -> BackendFlag.parse(text).isPresent(),
                                            BackendFlag.VALID),
                                    "ALLOW_TO_FAILOVER")
                            .indexed(Index.REQUIRED),
                    Parameter.seconds("health_check_period", "0s").indexed(Index.OPTIONAL),
                    Parameter.seconds("health_check_timeout", "20s").indexed(Index.OPTIONAL),
                    Parameter.text("health_check_user", "nobody").indexed(Index.OPTIONAL),
                    Parameter.text("health_check_password", "").hidden().indexed(Index.OPTIONAL),
                    Parameter.text("health_check_database", "postgres").indexed(Index.OPTIONAL),
                    Parameter.whole("health_check_max_retries", 0, 0).indexed(Index.OPTIONAL),
                    Parameter.seconds("health_check_retry_delay", "1s").indexed(Index.OPTIONAL),
                    Parameter.milliseconds("connect_timeout", "10000ms").indexed(Index.OPTIONAL));

    /// The configured backends by number; numbers in between that are not configured have port 0.
    List<Backend> backends() {
        TreeSet<Integer> used = new TreeSet<>();
        for (int index : configValues.indexes("backend_port")) {
            if (configValues.isRejected("backend_port" + index)
                    || configValues.whole("backend_port" + index) != 0) {
                used.add(index);
            }
        }
        for (int index : configValues.indexes("backend_hostname")) {
            if (!used.contains(index) && !configValues.text("backend_hostname" + index).isEmpty()) {
                configValues.problem(
                        "backend_port" + index, "is not set", "a port from 1024 to 65535");
            }
        }
        if (configValues.flag(ClusterSection.STORED_MEMBERS)) {
            used.retainAll(configValues.indexes("hostname"));
        }
        List<Backend> backends = new ArrayList<>();
        int count = used.isEmpty() ? 0 : used.getLast() + 1;
        for (int index = 0; index < count; index++) {
            backends.add(used.contains(index) ? backend(index) : unused(index));
        }
        return backends;
    }

    private Backend backend(int index) {
        String host = configValues.text("backend_hostname" + index);
        return new Backend(
                index,
                host.isEmpty() ? StandardFiles.socketDirectory().toString() : host,
                configValues.whole("backend_port" + index),
                Double.parseDouble(configValues.text("backend_weight" + index)),
                configValues.text("backend_data_directory" + index),
                configValues.text("backend_application_name" + index),
                BackendFlag.parse(configValues.text("backend_flag" + index)).orElseThrow(),
                healthCheck(index));
    }

    private Backend unused(int index) {
        return new Backend(
                index, "", 0, 0, "", "", new BackendFlag(true, false), healthCheck(index));
    }

    private HealthCheck healthCheck(int index) {
        return new HealthCheck(
                configValues.time("health_check_period" + index),
                configValues.time("health_check_timeout" + index),
                new Login(
                        configValues.text("health_check_user" + index),
                        Secret.of(configValues.text("health_check_password" + index)),
                        configValues.text("health_check_database" + index)),
                configValues.whole("health_check_max_retries" + index),
                configValues.time("health_check_retry_delay" + index),
                configValues.time("connect_timeout" + index));
    }
}
