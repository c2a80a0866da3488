package org.pgwatchdog.bridge.pcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.wire.pcp.PcpNode;

/// The client against pgpools up to 4.2, which know less and say it in another form.
class OldPgpoolTest extends PcpClientScene {
    private static final String COMPLETE = "CommandComplete\0";

    /// Two nodes, the second one detached; the values between status and weight, and behind it.
    private ScriptedPgpool pgpool(String parameter, String between, String behind)
            throws IOException {
        return start(
                ScriptedPgpool.playing(session -> {
                    while (true) {
                        String asked = session.hear();
                        switch (session.type()) {
                            case 'B' -> {
                                session.send('b', "ArraySize\0\0\0\0\1");
                                session.send('b', "ProcessConfig\0" + parameter + "\0on\0why\0");
                                session.send('b', COMPLETE);
                            }
                            case 'L' -> session.send('l', COMPLETE + "2\0");
                            case 'I' ->
                                    session.send(
                                            'i',
                                            COMPLETE
                                                    + "db\000543"
                                                    + asked
                                                    + (asked.startsWith("1") ? "3\0" : "2\0")
                                                    + between
                                                    + "1073741823.500000\0"
                                                    + behind);
                            case 'X' -> {
                                return;
                            }
                            default -> throw new IOException("an error in pgpool's log");
                        }
                    }
                }));
    }

    @Test
    void nodesAreAskedForOneByOneAndTheReleaseOnlyOnce() throws IOException {
        ScriptedPgpool pgpool = pgpool("auto_failback", "0\0", "2\0000\0\0\0001700000000\0");
        PcpClient client = client(pgpool, LONG);

        for (int look = 0; look < 2; look++) {
            List<PcpNode> nodes = ((PcpOutcome.Done<List<PcpNode>>) client.nodes()).value();
            assertThat(nodes).extracting(PcpNode::port).containsExactly(5430, 5431);
            assertThat(nodes).extracting(PcpNode::isAttached).containsExactly(true, false);
            assertThat(nodes).extracting(PcpNode::role).containsOnly(PcpNode.Role.PRIMARY);
        }

        await().untilAsserted(() -> assertThat(pgpool.heard()).isEqualTo("MRBILIIX.MRLIIX."));
        assertThat(client.layout()).isEqualTo(new PcpOutcome.Done<>(PcpNode.Layout.V4_1));
        client.forgetLayout();
        assertThat(client.layout()).isEqualTo(new PcpOutcome.Done<>(PcpNode.Layout.V4_1));
        await().untilAsserted(() -> assertThat(pgpool.heard()).endsWith("MRBIX."));
    }

    /// Debian 11 and Ubuntu 22.04 have 4.1.4.
    @Test
    void earlyMaintenanceReleasesDoNotReportTheQuarantine() throws IOException {
        PcpClient client = client(pgpool("auto_failback", "", "2\0000\0\0\0001700000000\0"), LONG);

        assertThat(client.layout()).isEqualTo(new PcpOutcome.Done<>(PcpNode.Layout.V4_1_0));
        List<PcpNode> nodes = ((PcpOutcome.Done<List<PcpNode>>) client.nodes()).value();
        assertThat(nodes).extracting(PcpNode::isAttached).containsExactly(true, false);
        assertThat(nodes).extracting(PcpNode::role).containsOnly(PcpNode.Role.PRIMARY);
    }

    /// Their parameters have the same names.
    @ParameterizedTest
    @CsvSource({"V3_5,false", "V3_7,true"})
    void releasesUpTo37AreToldByWhatTheySayOfANode(PcpNode.Layout layout, boolean role)
            throws IOException {
        ScriptedPgpool pgpool = pgpool("wd_priority", role ? "0\0" : "", role ? "3\0" : "");

        assertThat(client(pgpool, LONG).layout()).isEqualTo(new PcpOutcome.Done<>(layout));
    }

    @Test
    void errorsOf34AreUnderstood() throws IOException {
        ScriptedPgpool pgpool =
                start(
                        ScriptedPgpool.playing(session -> {
                            session.hear();
                            if (session.type() == 'D') {
                                session.send('e', "FailoverInProgress\0");
                                session.send('d', COMPLETE);
                            } else {
                                session.send('e', "NodeIdAlreadyPrimary\0");
                            }
                        }));

        assertThat(client(pgpool, LONG).detach(1, false))
                .as("it says that it is busy, and does it all the same")
                .isEqualTo(new PcpOutcome.Done<>(new PcpAccepted()));
        assertThat(client(pgpool, LONG).promote(0, false, false))
                .isEqualTo(new PcpOutcome.Refused<PcpAccepted>("NodeIdAlreadyPrimary", ""));
    }
}
