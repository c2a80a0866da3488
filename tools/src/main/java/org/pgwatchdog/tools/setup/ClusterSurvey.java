package org.pgwatchdog.tools.setup;

import static org.pgwatchdog.daemon.failover.DerivedLogins.PRIVILEGED_ROLE;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.daemon.failover.DerivedLogins;
import org.pgwatchdog.replication.RoleLookup;
import org.pgwatchdog.session.FailureKind;
import org.pgwatchdog.session.SessionException;

/// How the PostgreSQL servers of the other hosts respond when a new host logs in with the password that belongs to the
/// cluster's key. Only the primary of an existing cluster and its standbys have that role.
record ClusterSurvey(List<Server> servers) {
    /// A login has a short time limit, which a busy host can miss.
    private static final int ATTEMPTS = 3;

    private static final String INVALID_PASSWORD = "28P01";
    private static final Duration ADMISSION_MAX = Duration.ofSeconds(20);

    enum Response {
        PRIMARY,
        STANDBY,
        /// The server does not know the password, because the key is wrong or the server is not a copy of the primary yet.
        WRONG_PASSWORD,
        REFUSAL,
        NONE
    }

    /// @param error why the login has failed; empty if it has succeeded
    record Server(String host, Response response, String error) {}

    /// Logs in to all of these hosts at once. Blocks for some seconds if one is down.
    static ClusterSurvey of(List<String> hosts, int port, DerivedLogins logins) {
        return new ClusterSurvey(
                Task.each("survey", hosts, hosts.size(), host -> logIn(host, port, logins)));
    }

    /// The same for a host that has just become a member, for which the others are about to change pg_hba.conf.
    static ClusterSurvey onceAdmitted(List<String> hosts, int port, DerivedLogins logins) {
        var time = new TimeLimit(ADMISSION_MAX);
        ClusterSurvey survey;
        do {
            survey = of(hosts, port, logins);
        } while (survey.with(Response.PRIMARY).isEmpty()
                && !time.spent()
                && Waits.sleep(Duration.ofMillis(500)));
        // A standby that refuses this host may itself be waiting for its base backup.
        List<Server> primaries = survey.with(Response.PRIMARY);
        return primaries.isEmpty() ? survey : new ClusterSurvey(primaries);
    }

    private static Server logIn(String host, int port, DerivedLogins logins) {
        var password = DerivedLogins.clear(logins.password());
        for (int attempt = 1; ; attempt++) {
            try {
                boolean isStandby =
                        RoleLookup.at(host, port, PRIVILEGED_ROLE, password, PRIVILEGED_ROLE)
                                .isStandby();
                return new Server(host, isStandby ? Response.STANDBY : Response.PRIMARY, "");
            } catch (SessionException failed) {
                if (!failed.isTimeout() || attempt == ATTEMPTS) {
                    return new Server(
                            host, responseOf(failed), String.valueOf(failed.getMessage()));
                }
            }
        }
    }

    private static Response responseOf(SessionException failed) {
        if (failed.sqlState().filter(INVALID_PASSWORD::equals).isPresent()) {
            return Response.WRONG_PASSWORD;
        }
        return failed.kind() == FailureKind.REFUSES ? Response.REFUSAL : Response.NONE;
    }

    /// Refuses to create a cluster that already exists.
    ///
    /// For example, the cluster was created with `--primary A`. Later A fails, and B is promoted. If the same command were
    /// accepted on the replacement of A, that host would start with an empty server as its primary.
    void requireNoCluster() throws SetupRefusal {
        Optional<Server> member =
                servers.stream().filter(server -> server.error().isEmpty()).findFirst();
        if (member.isPresent()) {
            throw new SetupRefusal(
                    "--primary names this host, but the cluster already exists on "
                            + member.get().host()
                            + ". To add this host to that cluster as a standby, use --join instead of"
                            + " --primary (docs/operate/hosts.md)");
        }
    }

    /// The host of the cluster's primary. If the primary accepts the password, a server that does not is on another new host,
    /// which is still waiting for its base backup.
    ///
    /// @throws SetupRefusal if there is not exactly one primary, or if a running server does not accept this host
    String primary() throws SetupRefusal {
        List<Server> primaries = with(Response.PRIMARY);
        List<Server> refusing =
                servers.stream()
                        .filter(server ->
                                server.response() == Response.REFUSAL
                                        || (server.response() == Response.WRONG_PASSWORD
                                                && primaries.isEmpty()))
                        .toList();
        if (!refusing.isEmpty()) {
            throw new SetupRefusal(
                    "PostgreSQL has refused the login of this host on "
                            + described(refusing)
                            + ". Check the key. If this host has a new name or address, add it with --via, and follow the advice of pgwatchdog status on the existing hosts (docs/operate/hosts.md)");
        }
        if (primaries.size() != 1) {
            throw new SetupRefusal(
                    "--join needs a running cluster with one primary, but "
                            + (primaries.isEmpty() ? "none" : "more than one")
                            + " was found on the other hosts: "
                            + described(servers));
        }
        return primaries.getFirst().host();
    }

    /// A note for each host that could not be checked.
    List<String> notes() {
        return with(Response.NONE).stream()
                .map(server ->
                        "PostgreSQL does not respond on "
                                + described(List.of(server))
                                + ". That host needs the same list of nodes before it returns to service")
                .toList();
    }

    private List<Server> with(Response response) {
        return servers.stream().filter(server -> server.response() == response).toList();
    }

    private static String described(List<Server> some) {
        return some.stream()
                .map(server ->
                        server.host()
                                + switch (server.response()) {
                                    case PRIMARY -> " (primary)";
                                    case STANDBY -> " (standby)";
                                    case WRONG_PASSWORD, REFUSAL, NONE ->
                                            " (" + server.error() + ")";
                                })
                .collect(Collectors.joining(", "));
    }
}
