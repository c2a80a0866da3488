package org.pgwatchdog.daemon.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.bridge.conf.SettingsDiff;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.SynchronousSetting;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;

final class MemberLinesTest {
    private static final Members MEMBERS =
            new Members(7, 6, List.of(), List.of(member(1), member(5)));

    @TempDir Path directory;

    private static Member member(int id) {
        return new Member(id, "pg" + id, 5432, "backend" + id, Member.Stage.ACTIVE);
    }

    private List<Path> files(String more) throws IOException {
        return List.of(
                Files.writeString(
                        directory.resolve("pgpool.conf"),
                        forThree(
                                "backend_hostnameN = 'pgN'\r\nbackend_portN = 5432\r\nbackend_data_directoryN = '/data'\r\n")),
                Files.writeString(
                        directory.resolve("own.conf"),
                        forThree("hostnameN = 'pgN'\nwd_portN = 9000\npgpool_portN = 9999\n")
                                + "state_dir = '"
                                + directory
                                + "'\n"
                                + more));
    }

    private static String forThree(String lines) {
        return Stream.of("0", "1", "2")
                .map(id -> lines.replace("N", id))
                .collect(Collectors.joining());
    }

    private static WatchdogSettings load(List<Path> files) {
        return ((SettingsResult.Loaded) WatchdogSettings.load(files, OptionalInt.of(1))).settings();
    }

    @Test
    void theSettingsAreTheSameAfterEachStepOfTheEdit() throws IOException {
        List<Path> files = files("");
        WatchdogSettings running = MemberLines.applyTo(load(files), MEMBERS);
        assertThat(running.cluster().nodes())
                .extracting(NodeAddress::host)
                .containsExactly("pg1", "pg5");
        assertThat(running.bridge().backends().get(5).dataDirectory()).isEqualTo("/data");
        for (MemberLines.Edit edit : new MemberLines(MEMBERS, 1).edits(files)) {
            Files.write(edit.file(), edit.text().content());
            assertThat(MemberLines.applyTo(load(files), MEMBERS).cluster())
                    .isEqualTo(running.cluster());
        }
        assertThat(SettingsDiff.between(running, load(files)).needRestart()).isEmpty();
        assertThat(new MemberLines(MEMBERS, 1).edits(files)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"3, 1, true", "3, 2, true", "5, 1, true", "5, 2, false"})
    void onlyTheNumberOfConfirmationsThatSetupWritesIsDropped(int hosts, int count, boolean kept)
            throws IOException {
        String more =
                hosts == 3
                        ? ""
                        : "hostname3 = 'pg3'\nwd_port3 = 9000\npgpool_port3 = 9999\nhostname4 = 'pg4'\nwd_port4 = 9000\npgpool_port4 = 9999\n";
        WatchdogSettings settings =
                MemberLines.applyTo(
                        load(files(more + "replication_synchronous_count = " + count)), MEMBERS);
        assertThat(settings.writtenParameters().contains(SynchronousSetting.COUNT)).isEqualTo(kept);
    }

    @Test
    void aDamagedFileCountsAsMissing() throws IOException {
        MembersFile file = MembersFile.of(load(files("")));
        file.write(MEMBERS);
        assertThat(file.read()).isEqualTo(MEMBERS);
        Files.writeString(file.path(), MembersFile.textOf(MEMBERS).substring(0, 30));
        assertThat(file.read()).isEqualTo(Members.NONE);
    }

    @Test
    void aNameThatWouldAddALineIsRefused() {
        assertThatThrownBy(() ->
                        new MemberReply(
                                "",
                                MEMBERS.adding(
                                        "pg6'\nport = '1", 5432, "backend6", Member.FIRST_SITE),
                                List.of(),
                                Map.of(),
                                List.of(),
                                ""))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
