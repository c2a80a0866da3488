package org.pgwatchdog.daemon.members;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.daemon.files.OwnFiles;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.replication.membership.MembersText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The members that this node has installed, in `state_dir`. The file has the line `pgwatchdog members 1`, and a line in the format of
/// [MembersText]. Blocks on the disk.
public record MembersFile(Path path) {
    private static final Logger LOG = LoggerFactory.getLogger(MembersFile.class);
    private static final String HEADER = "pgwatchdog members 1";
    private static final int BYTES_MAX = 128 << 10;

    public static MembersFile of(WatchdogSettings settings) {
        return new MembersFile(
                settings.control()
                        .stateDirectory()
                        .resolve(
                                "pgwatchdog-"
                                        + settings.cluster().localAddress().wdPort()
                                        + ".members"));
    }

    /// Returns [Members#NONE] if the file is missing or damaged. The node's stored term then still keeps it from voting by an old list.
    public Members read() {
        try {
            List<String> lines =
                    new String(OwnFiles.read(path, BYTES_MAX), StandardCharsets.UTF_8)
                            .lines()
                            .toList();
            if (lines.size() != 2 || !lines.getFirst().equals(HEADER)) {
                throw new IOException("it is not in the format \"" + HEADER + "\"");
            }
            return MembersText.parse(lines.getLast());
        } catch (NoSuchFileException _) {
            return Members.NONE;
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn(
                    "could not read {}, so this node takes the members from the others: {}",
                    path,
                    e.getMessage());
            return Members.NONE;
        }
    }

    /// The content of the file for these members.
    public static String textOf(Members members) {
        return HEADER + "\n" + MembersText.format(members) + "\n";
    }

    void write(Members members) throws IOException {
        OwnFiles.replace(path, textOf(members));
    }

    /// Whether these members include the local node. A survivor of a forced change can give a number again of which it has not known.
    public static boolean includes(Members members, WatchdogSettings settings) {
        NodeAddress own = settings.cluster().localAddress();
        return members.find(own.id().value())
                .filter(one -> one.host().equalsIgnoreCase(own.host()))
                .isPresent();
    }

    /// The message for the operator of a host that is not among these members; empty if it is.
    public static Optional<String> removal(Members members, WatchdogSettings settings) {
        if (!members.isStored() || includes(members, settings)) {
            return Optional.empty();
        }
        return Optional.of(
                "this host is no longer a member of its cluster, which has continued on "
                        + members.all().stream().map(Member::host).collect(Collectors.joining(", "))
                        + ". Its data is kept, and PostgreSQL starts only as a standby. To add the host again, run: pgwatchdog setup --join --via "
                        + members.all().getFirst().host());
    }
}
