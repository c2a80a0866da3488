package org.pgwatchdog.tools.doctor.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.bridge.conf.PeerTlsMode;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.peer.KnownPeers.Kind;
import org.pgwatchdog.tools.doctor.check.CheckFinding;

class EncryptionCheckTest {
    private static CheckFinding finding(PeerTlsMode mode) {
        Map<String, Kind> kinds = Map.of("a", Kind.TLS, "b", Kind.BUILTIN);
        return EncryptionCheck.finding(
                mode,
                List.of(peer(1, "a"), peer(2, "b"), peer(3, "c")),
                peer -> Optional.ofNullable(kinds.get(peer.host())));
    }

    private static NodeAddress peer(int id, String host) {
        return new NodeAddress(NodeId.of(id), host, 9000, 9999);
    }

    @Test
    void eachPeerIsListedWithItsProtocol() {
        assertThat(finding(PeerTlsMode.AUTO))
                .isEqualTo(
                        CheckFinding.ok(
                                "node 1 uses TLS; node 2 is not encrypted (a built-in watchdog); node 3 has not connected yet"));
    }

    @Test
    void settingThatWasLeftAfterADowngradeIsAWarning() {
        assertThat(finding(PeerTlsMode.OPTIONAL).remedy()).contains("remove the setting");
    }
}
