package org.pgwatchdog.tools.setup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.model.VoteRecord;
import org.pgwatchdog.core.model.VoterMemory;
import org.pgwatchdog.daemon.members.MembersFile;
import org.pgwatchdog.daemon.votes.VoteStore;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;

final class AdmissionTest {
    private static final Members MEMBERS =
            Members.configured(
                            List.of(
                                    new Member(
                                            0, "192.0.2.1", 5432, "backend0", Member.Stage.ACTIVE)))
                    .adding("192.0.2.2", 5432, "backend1", Member.FIRST_SITE);

    @TempDir Path directory;

    /// A node that does not know this abstains while a member is down, and the leader then loses its lease.
    @Test
    void aNewMemberKnowsThatItHasNeverVoted() throws IOException {
        admit();

        assertThat(votes()).isEqualTo(new VoterMemory.Remembered(VoteRecord.NONE));
        assertThat(MembersFile.of(settings()).read()).isEqualTo(MEMBERS);
    }

    @Test
    void theVotesOfAnEarlierMembershipAreReplaced() throws IOException {
        Files.writeString(VoteStore.memberFileIn(directory, 9000), "earlier votes");

        admit();

        assertThat(votes()).isEqualTo(new VoterMemory.Remembered(VoteRecord.NONE));
    }

    private void admit() throws IOException {
        var admission = new Admission(MEMBERS, MEMBERS.all().getLast(), Map.of());
        for (FileChange change : admission.files(settings(), new FileChange.Access.Private())) {
            var _ = change.write();
        }
    }

    private VoterMemory votes() {
        try (var store = new VoteStore(VoteStore.fileIn(directory, 9000), _ -> {})) {
            return store.remember();
        }
    }

    private WatchdogSettings settings() throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("pgpool.conf"),
                        """
                        hostname0 = '192.0.2.1'
                        pgpool_port0 = 9999
                        wd_port0 = 9000
                        heartbeat_hostname0 = '192.0.2.1'
                        hostname1 = '192.0.2.2'
                        pgpool_port1 = 9999
                        wd_port1 = 9000
                        heartbeat_hostname1 = '192.0.2.2'
                        state_dir = '%s'
                        """
                                .formatted(directory));
        return switch (WatchdogSettings.load(List.of(file), OptionalInt.of(1))) {
            case SettingsResult.Loaded(var settings, _) -> settings;
            case SettingsResult.Invalid(var problems) ->
                    throw new AssertionError(problems.toString());
        };
    }
}
