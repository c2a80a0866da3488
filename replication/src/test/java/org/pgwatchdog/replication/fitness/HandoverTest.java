package org.pgwatchdog.replication.fitness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.replication.fitness.FindingKind.HOST_ENDING;
import static org.pgwatchdog.replication.fitness.FindingKind.POOL_REFUSES_CLIENTS;
import static org.pgwatchdog.replication.fitness.FindingKind.PRIMARY_ADDRESS_BLOCKED;
import static org.pgwatchdog.replication.fitness.FindingKind.PRIMARY_ADDRESS_FAILED;
import static org.pgwatchdog.replication.fitness.FindingKind.VIP_BLOCKED;
import static org.pgwatchdog.replication.fitness.FindingKind.VIP_UNASSIGNABLE;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.pgwatchdog.replication.rules.HostFinding;

/// Three hosts apply the rule once a second. Host 0 has the role at first.
class HandoverTest {
    private static final int HOUR = 3600;

    private final List<Integer> holders = new ArrayList<>(List.of(0));
    private List<Handover> hosts = hosts(Role.LEADER);
    private Duration now = Duration.ofDays(-1);
    private boolean mayMove = true;

    @ParameterizedTest
    @CsvSource({
        "LEADER, VIP_BLOCKED",
        "LEADER, PRIMARY_REFUSES_POOL",
        "PRIMARY, PRIMARY_ADDRESS_BLOCKED",
        "PRIMARY, PRIMARY_ADDRESS_FAILED"
    })
    void aLastingOutageMovesTheRoleOnceToAHostWithoutIt(Role role, FindingKind kind) {
        hosts = hosts(role);
        run(15, () -> Map.of(0, kind, 1, kind));
        assertThat(holders).containsExactly(0);
        run(1, () -> Map.of(0, kind, 1, kind));
        run(HOUR, Map::of);
        assertThat(holders).containsExactly(0, 2);
    }

    @ParameterizedTest
    @CsvSource({
        "LEADER, VIP_UNASSIGNABLE",
        "LEADER, INCONCLUSIVE",
        "LEADER, BACKEND_REFUSES_POOL",
        "LEADER, PRIMARY_ADDRESS_BLOCKED",
        "PRIMARY, PRIMARY_ADDRESS_UNASSIGNABLE",
        "PRIMARY, PRIMARY_REFUSES_POOL"
    })
    void aHolderThatMayStillServeKeepsTheRole(Role role, FindingKind kind) {
        hosts = hosts(role);
        run(HOUR, () -> Map.of(0, kind));
        assertThat(holders).containsExactly(0);
    }

    @ParameterizedTest
    @EnumSource
    void theRoleStaysIfAllHostsHaveTheSameProblem(FindingKind kind) {
        for (Role role : Role.values()) {
            hosts = hosts(role);
            run(60, () -> Map.of(0, kind, 1, kind, 2, kind));
        }
        assertThat(holders).containsExactly(0);
    }

    @Test
    void theRoleMovesWhenAnotherHostIsRepaired() {
        run(HOUR, () -> Map.of(0, VIP_BLOCKED, 1, VIP_UNASSIGNABLE, 2, HOST_ENDING));
        assertThat(holders).containsExactly(0);
        run(30, () -> Map.of(0, VIP_BLOCKED, 2, HOST_ENDING));
        assertThat(holders).containsExactly(0, 1);
    }

    @Test
    void shortOutagesAndStallsDoNotAddUp() {
        for (int round = 0; round < 10; round++) {
            run(14, () -> Map.of(0, VIP_BLOCKED));
            now = now.plusMinutes(1);
            run(14, () -> Map.of(0, VIP_BLOCKED));
            run(1, Map::of);
        }
        assertThat(holders).containsExactly(0);
    }

    @Test
    void aTerminationNoticeMovesThePrimaryAtOnceButNotInMaintenanceMode() {
        hosts = hosts(Role.PRIMARY);
        mayMove = false;
        run(HOUR, () -> Map.of(0, HOST_ENDING));
        assertThat(holders).containsExactly(0);
        mayMove = true;
        run(1, () -> Map.of(0, HOST_ENDING));
        assertThat(holders).containsExactly(0, 1);
    }

    @Test
    void aProblemThatFollowsTheRoleVisitsEachHostOnce() {
        hosts = hosts(Role.PRIMARY);
        run(3 * HOUR, () -> Map.of(holders.getLast(), PRIMARY_ADDRESS_FAILED));
        assertThat(holders).containsExactly(0, 1, 2);
    }

    @Test
    void aHostThatHasServedAgainIsATargetAgain() {
        hosts = hosts(Role.PRIMARY);
        run(HOUR, () -> Map.of(holders.getLast(), PRIMARY_ADDRESS_FAILED));
        run(HOUR, () -> Map.of(2, PRIMARY_ADDRESS_BLOCKED));
        assertThat(holders).endsWith(2, 0);
        assertThat(hosts.getFirst().history(now)).isEqualTo(Handover.History.NONE);
    }

    @Test
    void theRoleReturnsOnlyAfterTheCooldown() {
        run(20, () -> Map.of(0, VIP_BLOCKED));
        run(290, () -> Map.of(1, VIP_BLOCKED, 2, VIP_BLOCKED));
        assertThat(holders).containsExactly(0, 1);
        run(40, () -> Map.of(1, VIP_BLOCKED, 2, VIP_BLOCKED));
        assertThat(holders).containsExactly(0, 1, 0);
    }

    @Test
    void aHostThatServesSomeClientsIsTheLastChoice() {
        run(20, () -> Map.of(0, VIP_BLOCKED, 1, POOL_REFUSES_CLIENTS));
        run(20, () -> Map.of(0, VIP_BLOCKED, 1, POOL_REFUSES_CLIENTS, 2, VIP_BLOCKED));
        assertThat(holders).containsExactly(0, 2, 1);
    }

    private static List<Handover> hosts(Role role) {
        return Stream.generate(() -> new Handover(role)).limit(3).toList();
    }

    private void run(int seconds, Supplier<Map<Integer, FindingKind>> problems) {
        for (int second = 0; second < seconds; second++) {
            now = now.plusSeconds(1);
            int holder = holders.getLast();
            Map<Integer, FindingKind> kinds = problems.get();
            for (int id = 0; id < hosts.size(); id++) {
                if (hosts.get(id).observe(now, id == holder, mayMove, findings(kinds, id))) {
                    List<Handover.Candidate> others =
                            IntStream.range(0, hosts.size())
                                    .filter(other -> other != holder)
                                    .mapToObj(other ->
                                            new Handover.Candidate(
                                                    other,
                                                    other,
                                                    findings(kinds, other),
                                                    hosts.get(other).history(now)))
                                    .toList();
                    hosts.get(id).targets(others).stream()
                            .findFirst()
                            .ifPresent(target -> holders.add(target.node()));
                }
            }
        }
    }

    private static List<HostFinding> findings(Map<Integer, FindingKind> kinds, int id) {
        return Stream.ofNullable(kinds.get(id)).map(kind -> kind.onHost("cause", "")).toList();
    }
}
