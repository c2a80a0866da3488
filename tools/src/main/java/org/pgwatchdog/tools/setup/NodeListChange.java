package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.tools.client.LocalDaemon;
import org.pgwatchdog.tools.client.Status;

/// What `--nodes` changes on a host of an existing cluster in which backend N runs on the host of node N.
///
/// The hosts get the new list one after another, so only one host may be added or replaced at a time. Every majority of the
/// old list then has a node in common with every majority of the new list, which elections, leases and the cluster record
/// depend on. For example, if D and E were added to A, B and C together, A and B could elect a leader with the old list,
/// while C, D and E elect another one with the new list.
///
/// @param before the list that the daemon uses, or the configured list if the daemon is stopped
/// @param after the list of `--nodes`
/// @param status empty if the daemon is stopped
record NodeListChange(List<String> before, List<String> after, Optional<Status> status) {
    private static final String PAGE = " (docs/operate/hosts-by-hand.md)";

    /// Whether `--nodes` was given for a cluster with `manage_replication` whose backends are the hosts of its nodes.
    static boolean appliesTo(Configuration conf, SetupRequest request) {
        List<String> backends =
                IntStream.range(0, BackendStatuses.BACKENDS_MAX)
                        .mapToObj(id -> conf.text("backend_hostname" + id))
                        .flatMap(Optional::stream)
                        .toList();
        return !request.nodes().isEmpty()
                && !conf.storesMembers()
                && conf.managesReplication()
                && conf.nodes().size() > 1
                && backends.equals(conf.nodes());
    }

    /// The lines for pgpool.conf. A new backend is assumed to be installed like the first one.
    static Map<String, String> backendLines(Configuration conf, SetupRequest request)
            throws SetupRefusal {
        Map<String, String> lines = new LinkedHashMap<>();
        List<String> configured = conf.nodes();
        for (int id = 0; id < request.nodes().size(); id++) {
            String host = request.nodes().get(id);
            if (id >= configured.size() || !configured.get(id).equals(host)) {
                lines.put("backend_hostname" + id, host);
            }
            if (id >= configured.size()) {
                for (String name : List.of("backend_port", "backend_data_directory")) {
                    String key = name + id;
                    conf.text(name + 0).ifPresent(value -> lines.put(key, value));
                }
                lines.put("backend_weight" + id, "1");
                lines.put("backend_application_name" + id, "backend" + id);
            }
        }
        if (!lines.isEmpty() && !(request.editsPool() && request.replication().editsPostgres())) {
            throw new SetupRefusal(
                    "a new host also needs entries in pgpool.conf and pg_hba.conf. Add the options"
                            + " --edit-pgpool and --edit-postgresql"
                            + PAGE);
        }
        return lines;
    }

    /// Asks the local daemon, and checks the change.
    static NodeListChange checked(
            Configuration conf, SetupRequest request, WatchdogSettings settings)
            throws SetupRefusal {
        Optional<Status> status = Optional.empty();
        if (request.isForThisHost()) {
            LocalDaemon daemon = LocalDaemon.of(settings);
            try {
                ControlAnswer answer = daemon.ask(new ControlRequest.Status());
                if (!answer.done()) {
                    throw new IOException(answer.text());
                }
                status = Optional.of(Status.of(answer.data()));
            } catch (IOException failed) {
                // A daemon that is only slow must not be mistaken for a stopped one.
                if (daemon.stateAfter(failed) != LocalDaemon.State.ABSENT
                        && !conf.nodes().equals(request.nodes())) {
                    throw new SetupRefusal(
                            "could not get the cluster's status from pgwatchdog on this host: "
                                    + failed.getMessage());
                }
            }
        }
        return checked(conf.nodes(), request.nodes(), status);
    }

    static NodeListChange checked(
            List<String> configured, List<String> after, Optional<Status> status)
            throws SetupRefusal {
        List<String> before = status.map(NodeListChange::hostsOf).orElse(configured);
        NodeListChange change = new NodeListChange(before, after, status);
        change.check();
        return change;
    }

    private static List<String> hostsOf(Status status) {
        return status.nodes().stream()
                .sorted(Comparator.comparingInt(Status.Node::id))
                .map(Status.Node::host)
                .toList();
    }

    /// The numbers of the nodes that get another host.
    private List<Integer> replaced() {
        return IntStream.range(0, Math.min(before.size(), after.size()))
                .filter(id -> !before.get(id).equals(after.get(id)))
                .boxed()
                .toList();
    }

    private boolean adds() {
        return after.size() > before.size();
    }

    private void check() throws SetupRefusal {
        if (replaced().size() + Math.abs(after.size() - before.size()) > 1) {
            throw new SetupRefusal(
                    "the nodes are "
                            + String.join(",", before)
                            + ", and --nodes makes more than one change. Either replace one host in its position,"
                            + " or add one host at the end. Complete that change on all hosts before the next one"
                            + PAGE);
        }
        if (status.isEmpty()) {
            return;
        }
        if (adds()) {
            requireComplete(status.get());
        }
        for (int id : replaced()) {
            requireGone(status.get(), id);
        }
    }

    /// The larger cluster needs the vote of a missing node, and an earlier addition is not finished without it.
    private static void requireComplete(Status status) throws SetupRefusal {
        Optional<String> obstacle =
                status.nodes().stream()
                        .filter(node -> !node.reachable() || node.role().equals("down"))
                        .map(node -> "node " + node.id() + " (" + node.host() + ") has not joined")
                        .findFirst();
        if (obstacle.isPresent()) {
            throw new SetupRefusal(
                    "a host can be added only while all nodes are in the cluster, but "
                            + obstacle.get()
                            + ". Repeat the command when pgwatchdog status shows all nodes"
                            + PAGE);
        }
    }

    /// Two running hosts with the same node number could vote twice in one election.
    private void requireGone(Status status, int id) throws SetupRefusal {
        String host = before.get(id);
        if (status.nodes().stream().anyMatch(node -> node.id() == id && node.reachable())) {
            throw new SetupRefusal(
                    "pgwatchdog is still running on "
                            + host
                            + ". Shut that host down before you replace it"
                            + PAGE);
        }
        if (status.leader() == null || !status.quorum().exists()) {
            throw new SetupRefusal(
                    "the cluster has no quorum. Repeat the command when pgwatchdog status shows a quorum"
                            + PAGE);
        }
        if (status.backends().stream().anyMatch(one -> one.id() == id && one.isAttached())) {
            throw new SetupRefusal(
                    "backend "
                            + id
                            + " ("
                            + host
                            + ") is still attached. Shut that host down, and repeat the command when"
                            + " pgwatchdog status shows the backend as down"
                            + PAGE);
        }
    }

    /// What `setup` leaves of a host that is no longer in the list.
    Optional<String> leftovers() {
        return before.stream()
                .filter(host -> !after.contains(host))
                .findFirst()
                .map(host ->
                        "the rules for "
                                + host
                                + " in pg_hba.conf are kept; remove them yourself"
                                + PAGE);
    }

    /// Whether the daemon is running with the requested list.
    boolean isInEffect() {
        return status.isPresent() && before.equals(after);
    }

    /// The command that puts the new list into effect; empty if the daemon is stopped, or if no host is new.
    ///
    /// Pgpool-II learns a new backend from a reload, but ignores a changed `backend_hostname` until it is restarted.
    ///
    /// @param pgpool the name of Pgpool-II's unit
    Optional<String> next(String pgpool) {
        if (status.isEmpty() || (!adds() && replaced().isEmpty())) {
            return Optional.empty();
        }
        String command =
                adds()
                        ? "systemctl reload " + pgpool + " && systemctl restart pgwatchdog"
                        : "systemctl restart " + pgpool + " pgwatchdog";
        boolean leads = status.get().leaderId() == status.get().local().id();
        return Optional.of(
                command
                        + (leads
                                ? "   # this host is the leader: do this after all other existing hosts"
                                : ""));
    }
}
