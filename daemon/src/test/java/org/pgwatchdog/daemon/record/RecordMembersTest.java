package org.pgwatchdog.daemon.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.peer.ScriptedChannel;
import org.pgwatchdog.daemon.peer.ScriptedChannel.Sent;
import org.pgwatchdog.replication.epoch.FullCopy;
import org.pgwatchdog.replication.member.FullMember;
import org.pgwatchdog.replication.rules.RecordCopy;

/// Nodes of earlier releases depend on the texts in this test.
final class RecordMembersTest {
    private static final String FORMAT_1 =
            "p=2-5.a=2-5.v=3.primary=0.tli=1.standbys=1.replaced=.detached=";
    private static final String FORMAT_2 = FORMAT_1 + ".count=1.forked=.wal=77,1,4096,0";
    private static final Sent REQUEST_1 = new Sent("record " + FORMAT_1, Duration.ofSeconds(2));
    private static final Sent REQUEST_2 = new Sent("record 2 " + FORMAT_2, Duration.ofSeconds(2));

    private static final String FORMAT_3 =
            FORMAT_2
                    + "\nconfirmers=.epoch=3.exclusive=1.required=1-4096.start=0-0.superseded=1-2-1.synchronous=1";
    private static final Sent REQUEST_3 = new Sent("record 3 " + FORMAT_3, Duration.ofSeconds(2));

    private final ScriptedChannel channel = new ScriptedChannel();

    @TempDir Path directory;

    @Test
    void format3IsTriedFirst() throws IOException {
        channel.replyWith(_ -> FORMAT_3);

        assertThat(exchange()).isEqualTo(FullCopy.parse(FORMAT_3).orElseThrow());
        assertThat(channel.sent()).containsExactly(REQUEST_3);
    }

    @Test
    void anEarlierReleaseGetsFormat2AndDoesNotSupportEpochs() throws IOException {
        channel.replyWith(request -> request.equals(REQUEST_2.text()) ? FORMAT_2 : "");

        assertThat(exchange())
                .isEqualTo(FullCopy.ofEarlierRelease(RecordCopy.parse(FORMAT_2).orElseThrow()));
        assertThat(channel.sent()).containsExactly(REQUEST_3, REQUEST_2);
    }

    @Test
    void emptyReplyCausesOneRepetitionInFormat1() throws IOException {
        channel.replyWith(request -> request.equals(REQUEST_1.text()) ? FORMAT_1 : "");
        assertThat(exchange().format()).isEqualTo(FORMAT_1);

        channel.replyWith(_ -> "");
        assertThatThrownBy(this::exchange).isInstanceOf(IOException.class);

        assertThat(channel.sent())
                .containsExactly(REQUEST_3, REQUEST_2, REQUEST_1, REQUEST_3, REQUEST_2, REQUEST_1);
    }

    @Test
    void failureCausesNoRepetition() {
        channel.replyWith(_ -> "failed");
        assertThatThrownBy(this::exchange).hasMessageContaining("stores no record");

        channel.failWith(new IOException("timeout"));
        assertThatThrownBy(this::exchange).hasMessage("node 1 does not answer");

        assertThat(channel.sent()).containsExactly(REQUEST_3, REQUEST_3);
    }

    private FullCopy exchange() throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("pgpool.conf"),
                        """
                        hostname0 = '127.0.0.1'
                        wd_port0 = 9000
                        pgpool_port0 = 9999
                        hostname1 = '127.0.0.2'
                        wd_port1 = 9000
                        pgpool_port1 = 9999
                        wd_lifecheck_method = 'external'
                        state_dir = '%s'
                        """
                                .formatted(directory));
        var loaded =
                (SettingsResult.Loaded) WatchdogSettings.load(List.of(file), OptionalInt.of(0));
        try (var members = new RecordMembers(loaded.settings(), channel.connect())) {
            return FullMember.of(members.all(_ -> true).getLast())
                    .exchangeFull(FullCopy.parse(FORMAT_3).orElseThrow());
        }
    }
}
