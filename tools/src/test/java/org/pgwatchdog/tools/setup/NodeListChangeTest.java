package org.pgwatchdog.tools.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.tools.client.Status;

/// The running cluster has the hosts a, b and c, and a is the leader.
class NodeListChangeTest {
    private int local = 1;
    private int quorum = 1;
    private boolean lastIsReachable = true;
    private String lastRole = "standby";
    private String lastBackend = "up";

    @Test
    void addedHostNeedsOnlyAReloadOfPgpool() throws SetupRefusal {
        assertThat(change("a,b,c", "a,b,c,d").next("pgpool2"))
                .contains("systemctl reload pgpool2 && systemctl restart pgwatchdog");

        local = 0;
        assertThat(change("a,b,c", "a,b,c,d").next("pgpool2").orElseThrow())
                .endsWith("do this after all other existing hosts");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a,b,c,d,e", "d,a,b,c", "a,c,b", "a,b,d,e", "a,c", "d,b,e"})
    void onlyOneChangeIsAccepted(String list) {
        assertThatThrownBy(() -> change("a,b,c", list))
                .hasMessageContaining(
                        "the nodes are a,b,c, and --nodes makes more than one change");
    }

    @Test
    void listIsComparedWithTheRunningDaemonAndNotWithTheFiles() throws SetupRefusal {
        assertThatThrownBy(() -> change("a,b,c,d", "a,b,c,d,e"))
                .hasMessageContaining("more than one change");
        assertThat(change("a,b,c,typo", "a,b,c,d").next("pgpool2")).isPresent();
        assertThat(change("a,b,c,d", "a,b,c,d").isInEffect()).isFalse();
        assertThat(change("a,b,c", "a,b,c").isInEffect()).isTrue();
        assertThat(change("a,b,c", "a,b,c").next("pgpool2")).isEmpty();
    }

    @Test
    void noHostIsAddedWhileANodeIsMissingOrStillJoining() {
        lastIsReachable = false;
        assertThatThrownBy(() -> change("a,b,c", "a,b,c,d"))
                .hasMessageContaining("node 2 (c) has not joined");

        lastIsReachable = true;
        lastRole = "down";
        assertThatThrownBy(() -> change("a,b,c", "a,b,c,d"))
                .hasMessageContaining("node 2 (c) has not joined");
    }

    @Test
    void hostIsReplacedOnlyWhenTheClusterHasContinuedWithoutIt() throws SetupRefusal {
        assertThatThrownBy(() -> change("a,b,c", "a,b,d"))
                .hasMessageContaining("still running on c");

        lastIsReachable = false;
        assertThatThrownBy(() -> change("a,b,c", "a,b,d"))
                .hasMessageContaining("backend 2 (c) is still attached");

        lastBackend = "down";
        assertThat(change("a,b,c", "a,b,d").next("pgpool2"))
                .contains("systemctl restart pgpool2 pgwatchdog");

        quorum = -1;
        assertThatThrownBy(() -> change("a,b,c", "a,b,d")).hasMessageContaining("no quorum");
    }

    private NodeListChange change(String configured, String asked) throws SetupRefusal {
        String json =
                """
                {"local": {"id": %d}, "leader": {"id": 0}, "quorum": {"code": %d},
                 "nodes": [{"id": 1, "host": "b", "role": "standby", "reachable": true},
                           {"id": 0, "host": "a", "role": "active", "reachable": true},
                           {"id": 2, "host": "c", "role": "%s", "reachable": %b}],
                 "backends": [{"id": 0, "status": "up"}, {"id": 1, "status": "up"}, {"id": 2, "status": "%s"}]}
                """
                        .formatted(local, quorum, lastRole, lastIsReachable, lastBackend);
        return NodeListChange.checked(
                List.of(configured.split(",")),
                List.of(asked.split(",")),
                Optional.of(Status.of(JsonParser.parseString(json))));
    }
}
