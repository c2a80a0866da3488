package org.pgwatchdog.daemon.bridge;

import java.time.Duration;
import java.util.List;
import org.pgwatchdog.bridge.conf.BridgeSettings;
import org.pgwatchdog.bridge.conf.TimeoutFactor;
import org.pgwatchdog.bridge.health.BackendTarget;
import org.pgwatchdog.bridge.health.HealthCheckTimes;
import org.pgwatchdog.bridge.health.HealthLimits;
import org.pgwatchdog.bridge.health.Login;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.session.PoolPassword;

/// The configured backends with the logins for checking them.
///
/// @param targets the backends in use, each with the login of the health check
/// @param replication the login of `sr_check_user`
public record BackendTargets(List<BackendTarget> targets, Login replication) {
    public BackendTargets {
        targets = List.copyOf(targets);
    }

    public static BackendTargets of(BridgeSettings bridge, DatabaseDriver.Secrets secrets) {
        return new BackendTargets(
                bridge.backends().stream()
                        .filter(BridgeSettings.Backend::isUsed)
                        .map(one -> targetOf(bridge, one, secrets))
                        .toList(),
                loginOf("sr_check_password", bridge.replication().login(), bridge, secrets));
    }

    /// The backends with longer time limits for their checks.
    List<BackendTarget> targets(TimeoutFactor factor) {
        return targets.stream()
                .map(one ->
                        new BackendTarget(
                                one.id(),
                                one.host(),
                                one.port(),
                                one.applicationName(),
                                one.login(),
                                new HealthCheckTimes(
                                        one.times().period(),
                                        longer(one.times().timeout(), factor),
                                        one.times().maxRetries(),
                                        one.times().retryDelay(),
                                        longer(one.times().connectTimeout(), factor))))
                .toList();
    }

    private static Duration longer(Duration timeout, TimeoutFactor factor) {
        return Durations.shorter(factor.applyTo(timeout), HealthLimits.TIME_MAX);
    }

    private static BackendTarget targetOf(
            BridgeSettings bridge, BridgeSettings.Backend backend, DatabaseDriver.Secrets secrets) {
        BridgeSettings.HealthCheck check = backend.healthCheck();
        return new BackendTarget(
                backend.id(),
                backend.host(),
                backend.port(),
                backend.applicationName(),
                loginOf("health_check_password", check.login(), bridge, secrets),
                new HealthCheckTimes(
                        check.period(),
                        check.timeout(),
                        check.maxRetries(),
                        check.retryDelay(),
                        check.connectTimeout()));
    }

    private static Login loginOf(
            String key,
            BridgeSettings.Login login,
            BridgeSettings bridge,
            DatabaseDriver.Secrets secrets) {
        return new Login(
                login.user(),
                new PoolPassword(
                        key, login.password().reveal(), bridge.passwordFile(), secrets.keyFile()),
                login.database());
    }
}
