package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.pgwatchdog.bridge.conf.FailoverLimitSettings;
import org.pgwatchdog.bridge.conf.PgpoolConf;
import org.pgwatchdog.bridge.conf.SynchronousSetting;
import org.pgwatchdog.core.model.BackendStatuses;

/// The lines of the configuration that `manage_replication` needs. For a new cluster they include the backends: one on the
/// host of each node.
final class ReplicationLines {
    private static final String PRIMARY_ONLY = "bridge_primary_only";

    private final Configuration conf;
    private final Host host;
    private final SetupRequest request;
    private final RoleLines roles;
    private final Set<Integer> backendPorts;
    private final Optional<Admission> admission;
    private final Map<String, String> forPool = new LinkedHashMap<>();
    private final ClientDefaults clients;

    ReplicationLines(
            Configuration conf,
            Host host,
            SetupRequest request,
            RoleLines roles,
            Set<Integer> backendPorts,
            Optional<Admission> admission) {
        this.admission = admission;
        this.roles = roles;
        this.backendPorts = backendPorts;
        this.conf = conf;
        this.host = host;
        this.request = request;
        this.clients = new ClientDefaults(conf, request, forPool);
    }

    /// What a new cluster needs for its clients, after [#addTo].
    ClientDefaults clients() {
        return clients;
    }

    /// The values for pgpool's own file, in their order, after [#addTo].
    Map<String, String> forPool() {
        return forPool;
    }

    /// `bridge_mode` as it will be. A new cluster gets the faster one.
    String mode() {
        return conf.text("bridge_mode").orElse(isNew() ? "managed" : "relay");
    }

    /// Whether this run of `setup` creates the cluster on this host. The pgpool.conf of a joining host can list the backends of other
    /// hosts, for example if it is a copy of a member's file.
    boolean isNew() {
        String later = "backend_hostname" + (conf.storesMembers() ? conf.nodes().size() - 1 : 1);
        return request.replication().primary().isPresent()
                && (conf.text(later).isEmpty()
                        || admission
                                .filter(given -> !conf.isBackendOn(host, given.own().id()))
                                .isPresent());
    }

    void addTo(OwnFile own, List<String> nodes, List<String> notes)
            throws SetupRefusal, IOException {
        if (request.replication().wanted()) {
            own.require(
                    "manage_replication",
                    "on",
                    "pgwatchdog promotes a standby, repoints the others, and rewinds the former primary");
            if (!conf.managesReplication()) {
                failoverLimits(own);
            }
        } else if (!conf.managesReplication()) {
            if (request.replication().updatesRoles()) {
                throw new SetupRefusal("--update-roles needs manage_replication = on");
            }
            return;
        }
        if (isNew()) {
            newCluster(own, nodes);
        } else {
            refuseOptionsOfANewCluster();
            dataDirectories(own);
        }
        new SynchronousLines(conf, request, Configuration.withoutGaps(nodes).size(), notes)
                .addTo(own, isNew());
        roles.addTo(own, forPool, isNew());
    }

    /// Written only when `manage_replication` is turned on, so that a cluster that already has it keeps its behavior.
    private void failoverLimits(OwnFile own) {
        own.addIfUnset(
                FailoverLimitSettings.MAX_LOSS,
                "1MB",
                "an automatic failover may lose at most this much WAL");
        own.addIfUnset(
                FailoverLimitSettings.STALL_TIMEOUT,
                "30",
                "a primary that cannot write WAL for this many seconds is replaced");
        own.addIfUnset(
                FailoverLimitSettings.CRASH_RECOVERY_TIMEOUT,
                "2",
                "a standby takes over after this many seconds of crash recovery, if nothing is lost");
    }

    private void newCluster(OwnFile own, List<String> nodes) throws SetupRefusal, IOException {
        List<PostgresScan.Server> found = PostgresScan.candidates(request.root(), backendPorts);
        if (found.isEmpty()) {
            PostgresScan.refuseServerWithoutUnit(request.root());
        }
        if (found.size() != 1) {
            throw new SetupRefusal(
                    (found.isEmpty()
                                    ? "PostgreSQL is not running on this host: start it"
                                    : "several PostgreSQL servers run on this host: stop all but one")
                            + ", or write the backends into "
                            + conf.poolFile());
        }
        for (int id = 0; id < nodes.size(); id++) {
            if (nodes.get(id).isEmpty()) {
                continue;
            }
            forPool.put("backend_hostname" + id, nodes.get(id));
            forPool.put("backend_port" + id, Integer.toString(found.getFirst().port()));
            forPool.put("backend_weight" + id, "1");
            forPool.put("backend_data_directory" + id, found.getFirst().data().toString());
            forPool.put("backend_application_name" + id, "backend" + id);
        }
        String primary = request.replication().primary().orElseThrow();
        if (request.isForThisHost() && host.networkOf(primary).isEmpty()) {
            roles.join(primary, found.getFirst().port());
        }
        if (conf.text("connect_timeout").isEmpty()) {
            forPool.put("connect_timeout", "3000");
        }
        slots(own);
        own.addIfUnset(
                FailoverLimitSettings.AUTO_SWITCHOVER,
                "on",
                "the primary leaves a host that cannot serve clients");
        own.addIfUnset(
                "bridge_dead_client_timeout",
                "60",
                "the sessions of a failed client host do not occupy Pgpool-II for hours");
        clients.choose(found.getFirst());

        if (conf.writtenValue("bridge_mode").isEmpty() && mode().equals("managed")) {
            own.add(
                    "bridge_mode",
                    mode(),
                    "pgwatchdog detects a failure sooner than Pgpool-II does");
            own.add(
                    "health_check_timeout",
                    "3",
                    "long enough for a restart of PostgreSQL, but a server that hangs is replaced");
            own.add("health_check_max_retries", "2", "");
            primaryOnly(own);
        }
    }

    private void slots(OwnFile own) {
        own.addIfUnset(
                "replication_slots_on_standbys",
                "on",
                "a new primary has the WAL that an absent server needs");
        own.addIfUnset(
                "replication_slot_limit",
                "25%",
                "this share of the WAL disk is available for an absent server");
    }

    private void primaryOnly(OwnFile own) {
        boolean balances =
                !PgpoolConf.isOff(
                        forPool.getOrDefault(
                                "load_balance_mode",
                                conf.poolValue("load_balance_mode").orElse("on")));
        boolean queries =
                conf.text("wd_lifecheck_method").filter("query"::equalsIgnoreCase).isPresent();
        boolean isWanted =
                conf.writtenValue(PRIMARY_ONLY).isEmpty()
                        && conf.value(PRIMARY_ONLY).filter(PgpoolConf::isOff).isEmpty();
        if (!balances && !queries && isWanted) {
            own.add(PRIMARY_ONLY, "on", "no standby can affect the clients of Pgpool-II");
            own.addIfUnset(
                    "leader_follows_primary",
                    "at_promotion",
                    "no client notices the loss of a standby's host");
            own.addIfUnset(
                    "bridge_pcp_listen",
                    "localhost:9897",
                    "here the PCP tools show and change the cluster's status of the standbys");
        }
    }

    /// The command that has created the cluster may be repeated, but its options must not be ignored.
    private void refuseOptionsOfANewCluster() throws SetupRefusal {
        Optional<String> processes =
                request.replication().clients().map(limit -> Integer.toString(limit.clients() + 1));
        if (processes.isPresent() && !processes.equals(conf.poolValue("num_init_children"))) {
            throw new SetupRefusal(
                    "--max-clients does not change an existing cluster; use pgwatchdog config max-clients");
        }
        if (request.replication().asynchronous()
                && !conf.text(SynchronousSetting.NAME).map(PgpoolConf::isOff).orElse(true)) {
            throw new SetupRefusal(
                    "--asynchronous does not change an existing cluster; use pgwatchdog config set "
                            + SynchronousSetting.NAME
                            + " off, and then pgwatchdog config restart");
        }
        if (request.replication().balancesLoad()
                && conf.poolValue("load_balance_mode").map(PgpoolConf::isOff).orElse(false)) {
            throw new SetupRefusal(
                    "--load-balance does not change an existing cluster; use pgwatchdog config set, as in \"Turn on load balancing in a running cluster\" in docs/connect/clients.md");
        }
    }

    /// Each node needs to know only that of its own host. After a major upgrade, another server has the backend's port.
    private void dataDirectories(OwnFile own) throws IOException {
        for (int id = 0; id < BackendStatuses.BACKENDS_MAX; id++) {
            if (!conf.isBackendOn(host, id)) {
                continue;
            }
            String key = "backend_data_directory" + id;
            String port = conf.text("backend_port" + id).orElse("").strip();
            Optional<Path> configured = conf.text(key).map(Path::of);
            Optional<Path> found = PostgresScan.otherThan(configured, port, request.root());
            if (found.isEmpty()) {
                continue;
            }
            if (configured.isPresent() && conf.ownValue(key).isEmpty()) {
                forPool.put(key, found.get().toString());
            } else {
                own.require(
                        key,
                        found.get().toString(),
                        "the data directory of the server at port " + port);
            }
        }
    }
}
