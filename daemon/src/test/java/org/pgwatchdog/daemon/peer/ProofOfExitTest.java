package org.pgwatchdog.daemon.peer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.bridge.conf.PeerTlsMode;
import org.pgwatchdog.core.event.Event;

/// When a refused connection counts as the exit of a peer. Node 1 does not listen, as if a firewall rejected its port.
@Tag("slow")
class ProofOfExitTest extends MeshFixture {
    @ParameterizedTest
    @CsvSource({"key, true", "key, false", "'', true", "'', false"})
    void aPeerThatClosesItsConnectionHasExitedUnlessItSaysOtherwise(String key, boolean exits)
            throws Exception {
        Side zero = side(0, key);
        Side one = closedAfterTest(new Side(1, key, PeerTlsMode.OPTIONAL, ports));
        introduce(one, zero);
        zero.mesh.send(ONE, 2, BEACON);
        one.next(Event.MessageReceived.class);

        if (exits) {
            one.mesh.close();
        } else {
            one.mesh.disconnect(ZERO);
        }

        zero.next(Event.LinkClosed.class);
        assertThat(countsAsExit(zero))
                .as("SAFETY: only an exit ends the promises")
                .isEqualTo(exits);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aResetProvesNothing(boolean reset) throws Exception {
        Side zero = side(0, "key");
        zero.mesh.inheritPromise(ONE);
        Raw peer = raw(0);
        peer.send(addPgwatchdog(1, "key", 1));
        zero.next(Event.PeerAccepted.class);

        peer.socket.setSoLinger(reset, 0);
        peer.close();

        zero.next(Event.LinkClosed.class);
        assertThat(countsAsExit(zero)).isEqualTo(!reset);
    }

    private static boolean countsAsExit(Side zero) {
        zero.mesh.connect(ONE);
        return zero.next(Event.ConnectFailed.class).refused();
    }
}
