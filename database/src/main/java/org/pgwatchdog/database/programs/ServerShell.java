package org.pgwatchdog.database.programs;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.command.shell.ShellWord;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.process.Postmaster;
import org.pgwatchdog.database.process.ProcessStat;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a shell command as the server would: as the owner of the data directory, in that directory, and with the
/// postmaster's umask and environment variables. The server need not run. Blocks, with a limit. Thread-safe.
///
/// `COPY TO PROGRAM` would do the same, but it needs a connection, and its snapshot can block WAL replay on a standby.
public final class ServerShell {
    private static final Logger LOG = LoggerFactory.getLogger(ServerShell.class);

    /// Leaves out the variables by which systemd and pgwatchdog identify the postmaster.
    private static final Pattern VARIABLE =
            Pattern.compile("(?!NOTIFY_SOCKET=|PGWATCHDOG_COMMAND_ID=)[A-Za-z_]\\w*=");

    private final DataDirectory data;

    /// Shell commands that set the environment of the last postmaster that was seen.
    private volatile String exports = "";

    public ServerShell(DataDirectory data) {
        this.data = data;
    }

    /// Remembers the environment of the running server, which often has the credentials for the archive.
    public void rememberEnvironment() {
        try {
            Optional<Postmaster> running = data.postmaster();
            if (running.isPresent()) {
                byte[] bytes = Files.readAllBytes(ProcessStat.file(running.get().pid(), "environ"));
                exports =
                        Pattern.compile("\0")
                                .splitAsStream(new String(bytes, StandardCharsets.UTF_8))
                                .filter(entry -> VARIABLE.matcher(entry).lookingAt())
                                .map(entry -> "command export " + ShellWord.quoted(entry) + "\n")
                                .collect(Collectors.joining());
            }
        } catch (IOException e) {
            LOG.debug("cannot read the environment of the postmaster", e);
        }
    }

    /// The command and the variables are passed in a file, because other users can read a command line.
    public CommandOutcome run(String command, Duration limit) throws IOException {
        boolean groupAccess =
                Files.getPosixFilePermissions(data.path()).contains(PosixFilePermission.GROUP_READ);
        Path script = Files.createTempFile("pgwatchdog", ".sh");
        try {
            Files.writeString(
                    script,
                    exports
                            + (groupAccess ? "umask 027\n" : "umask 077\n")
                            + ("cd " + ShellWord.quoted(data.path().toString()) + " || exit\n")
                            + ("exec /bin/sh -c " + ShellWord.quoted(command) + "\n"));
            Disk.ownLike(script, data.path());
            return PostgresPrograms.of(data)
                    .attempt("/bin/sh", List.of(script.toString()), "", limit);
        } finally {
            Files.delete(script);
        }
    }
}
