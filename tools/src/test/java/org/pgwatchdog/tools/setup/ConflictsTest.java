package org.pgwatchdog.tools.setup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.tools.client.NodePort;

class ConflictsTest {
    @Test
    void kernelNamesTheOwnerOfAPort() throws IOException {
        InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
        try (var tcp = new ServerSocket(0, 1, loopback);
                var udp = new DatagramSocket(0, loopback)) {
            List<Conflict> found =
                    new PortConflicts(Path.of("/proc"), true)
                            .find(
                                    List.of(
                                            new NodePort(
                                                    "needed",
                                                    "TCP",
                                                    Optional.of("127.0.0.1"),
                                                    tcp.getLocalPort(),
                                                    true),
                                            new NodePort(
                                                    "elsewhere",
                                                    "TCP",
                                                    Optional.of("127.0.0.2"),
                                                    tcp.getLocalPort(),
                                                    true),
                                            new NodePort(
                                                    "optional",
                                                    "UDP",
                                                    Optional.empty(),
                                                    udp.getLocalPort(),
                                                    false)));

            assertThat(found)
                    .hasSize(2)
                    .allMatch(one ->
                            one.text().contains("(process " + ProcessHandle.current().pid() + ")"));
            assertThat(found)
                    .filteredOn(Conflict::isFatal)
                    .singleElement()
                    .asString()
                    .contains("(needed)");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "false, '', false, a, none",
        "true, x, false, a, refusal",
        "true, x, false, '', refusal",
        "true, a x, true, a, refusal",
        "true, a, true, a, none",
        "true, x, true, '', none",
        "true, a, false, a, warning",
        "true, '', false, '', warning",
        "true, '', true, '', none"
    })
    void addressIsRefusedOnlyIfItsOwnerIsNoNode(
            boolean answers, String repliers, boolean peerRuns, String peerMacs, String result) {
        var use =
                new AddressUse(
                        answers,
                        words(repliers),
                        List.of(
                                new AddressUse.Node(true, false, Set.of()),
                                new AddressUse.Node(false, peerRuns, words(peerMacs))));

        assertThat(
                        use.conflict("it", "delegate_ip", true)
                                .map(one -> one.isFatal() ? "refusal" : "warning")
                                .orElse("none"))
                .isEqualTo(result);
        assertThat(use.conflict("it", "delegate_ip", false).filter(Conflict::isFatal)).isEmpty();
    }

    private static Set<String> words(String text) {
        return text.isEmpty() ? Set.of() : Set.of(text.split(" "));
    }
}
