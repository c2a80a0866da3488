package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.systemd.SystemdHost;

/// What an operator reads in the logs of pgwatchdog and Pgpool-II during a migration.
final class MigrationLogs {
    /// The warnings of pgwatchdog that describe what has really happened.
    private static final Pattern TRUE_WARNING =
            anyOf(
                    "is shutting down",
                    "this is normal at the first start",
                    // The same with the protocol of 3.3 and 3.4.
                    "it has announced its shutdown",
                    "its host refuses connections to the watchdog port",
                    "has mixed up the hashes");

    /// The warnings and errors that Pgpool-II also writes without pgwatchdog.
    private static final Pattern TRUE_COMPLAINT =
            anyOf(
                    // The built-in watchdogs elect a leader.
                    "is not coordinator anymore",
                    "get backend node status from leader watchdog failed",
                    "watchdog failed to ping",
                    "ifconfig down failed",
                    // systemd can kill the script of a built-in leader that is stopping.
                    "de-escalation command exit abnormally",
                    // The change of a backend or of the leader interrupts a session.
                    "frontend",
                    "message kind",
                    "kind mismatch",
                    // Up to 3.4, built-in watchdogs refuse each other's mixed-up hashes, and
                    // pgwatchdog's test of their key.
                    "failed sending watchdog response",
                    "watchdog negotiation failed",
                    "interlocking, timed out");

    private static final Pattern COMPLAINT = Pattern.compile("\\b(WARNING|ERROR|FATAL|PANIC):");

    /// The lines that clients cause. After a backend has been attached, each child process restarts when it gets its next client.
    private static final Pattern OF_CLIENTS =
            anyOf(
                    "failback event",
                    "restarting myself",
                    "child process",
                    "selecting backend connection",
                    "pool_reuse_block",
                    "When relcache is missed",
                    "message length");

    /// The time in which the logs fall silent after the last change.
    private static final Duration SETTLING = Duration.ofSeconds(15);

    private final List<SystemdHost> machines;

    /// The length of each log of Pgpool-II before the migration.
    private final List<Integer> initial;

    MigrationLogs(List<SystemdHost> machines) {
        this.machines = machines;
        this.initial = lengths();
    }

    void assertNoFalseWarning() {
        for (int host = 0; host < machines.size(); host++) {
            SystemdHost machine = machines.get(host);
            assertThat(lines(machine, "pgwatchdog", "warning"))
                    .as("the warnings of pgwatchdog on %s", machine)
                    .filteredOn(TRUE_WARNING.asPredicate().negate())
                    .isEmpty();
            assertThat(withoutInterruptedLagChecks(poolLog(machine), initial.get(host)))
                    .as("the warnings and errors of Pgpool-II on %s", machine)
                    .filteredOn(COMPLAINT.asPredicate().and(TRUE_COMPLAINT.asPredicate().negate()))
                    .isEmpty();
        }
    }

    /// A check of the replication lag fails if a backend is attached after the worker has opened its connections
    /// (`check_replication_time_lag`). Pgpool-II then replaces that worker. The same error of any other worker is kept.
    private static List<String> withoutInterruptedLagChecks(List<String> log, int first) {
        List<String> kept = new ArrayList<>();
        boolean workerIsOutdated = false;
        for (String line : log.subList(first, log.size())) {
            // The capitalization differs between releases.
            if (line.contains("Starting fail back") || line.contains("starting fail back")) {
                workerIsOutdated = true;
            } else if (line.contains("worker process received restart request")) {
                workerIsOutdated = false;
            }
            if (!workerIsOutdated || !line.contains("Failed to check replication time lag")) {
                kept.add(line);
            }
        }
        return kept;
    }

    /// The last state change of a built-in watchdog, unless it has joined the cluster. Releases 3.3 and 3.4 log no states.
    static Optional<String> unfinishedJoin(SystemdHost machine) {
        return poolLog(machine).reversed().stream()
                .filter(line -> line.contains("watchdog node state changed"))
                .findFirst()
                .filter(line -> !line.matches(".* to \\[(LEADER|MASTER|STANDBY)]"));
    }

    /// Checks that no Pgpool-II writes anything for this long, once the cluster has settled.
    void assertSilentFor(Duration span) {
        Await.elapse(SETTLING);
        List<Integer> before = lengths();
        Await.elapse(span);
        for (int host = 0; host < machines.size(); host++) {
            assertThat(poolLog(machines.get(host)).stream().skip(before.get(host)))
                    .as("the log of the idle Pgpool-II on host %d", host)
                    .filteredOn(OF_CLIENTS.asPredicate().negate())
                    .isEmpty();
        }
    }

    private List<Integer> lengths() {
        return machines.stream().map(machine -> poolLog(machine).size()).toList();
    }

    private static Pattern anyOf(String... texts) {
        return Pattern.compile(String.join("|", texts));
    }

    private static List<String> poolLog(SystemdHost machine) {
        return lines(machine, "pgpool2", "debug");
    }

    private static List<String> lines(SystemdHost machine, String unit, String priority) {
        return machine.run("journalctl", "-q", "-o", "cat", "-p", priority, "-u", unit)
                .orThrow()
                .output()
                .lines()
                .toList();
    }
}
