package org.pgwatchdog.tools.doctor.host;

import static org.pgwatchdog.tools.doctor.check.CheckFinding.fail;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.ok;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.undecided;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.warn;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.pgwatchdog.bridge.conf.StandardFiles;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.CommandLine;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.command.CommandRunner;
import org.pgwatchdog.command.shell.ShellWord;
import org.pgwatchdog.daemon.placement.LocalServers;
import org.pgwatchdog.daemon.service.FenceDropIn;
import org.pgwatchdog.daemon.service.PostgresUnit;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.PrimaryFence;
import org.pgwatchdog.tools.doctor.check.CheckFinding;

/// `primary-fencing`: the PostgreSQL of this host can be kept from accepting writes beside a new primary.
///
/// @param root the directory of the host's files, `/` for this host
record FencingCheck(WatchdogSettings settings, Path root) {
    private static final Duration LIMIT = Duration.ofSeconds(3);
    private static final String REPAIR = "pgwatchdog setup, then systemctl daemon-reload";

    List<CheckFinding> look() {
        List<PrimaryFence.Server> servers = LocalServers.of(settings);
        if (servers.isEmpty()) {
            return fail(
                            "primary_fencing is on, but no backend with a backend_data_directory<N> is on this"
                                    + " host",
                            "correct backend_hostname<N> and backend_data_directory<N>, or set"
                                    + " primary_fencing = off on this node")
                    .alone();
        }
        List<CheckFinding> findings = new ArrayList<>();
        servers.forEach(server -> findings.addAll(look(server)));
        return findings;
    }

    private List<CheckFinding> look(PrimaryFence.Server server) {
        String name = "backend " + server.backend() + ": ";
        Optional<CheckFinding> problem =
                PrimaryFence.obstacle(server)
                        .map(text ->
                                fail(
                                        name + text,
                                        "correct backend_data_directory"
                                                + server.backend()
                                                + ", and run the service as the user of PostgreSQL; or set"
                                                + " primary_fencing = off"))
                        .or(() -> otherServer(name, server))
                        .or(() -> dropIn(name, server));
        return problem.orElseGet(() ->
                        ok(name + server.dataDirectory() + " can be suspended and terminated"))
                .alone();
    }

    /// The directory may belong to another server than the backend, or to one in a container.
    private Optional<CheckFinding> otherServer(String name, PrimaryFence.Server server) {
        DataDirectory data = new DataDirectory(server.dataDirectory());
        int port = settings.bridge().backends().get(server.backend()).port();
        try {
            if (data.role() == DataDirectory.Role.STOPPED) {
                return Files.exists(data.path().resolve("postmaster.pid"))
                        ? Optional.of(
                                fail(
                                        name
                                                + "no PostgreSQL process is visible, but "
                                                + data.path()
                                                + " has a postmaster.pid",
                                        "if it runs in a container, run pgwatchdog where its processes are"
                                                + " visible, or set primary_fencing = off"))
                        : Optional.empty();
            }
            OptionalInt actual = data.port();
            return actual.isPresent() && actual.getAsInt() != port
                    ? Optional.of(
                            fail(
                                    name
                                            + "the server in "
                                            + data.path()
                                            + " listens on port "
                                            + actual.getAsInt()
                                            + ", not "
                                            + port,
                                    "correct backend_data_directory" + server.backend()))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.of(fail(name + e, "let the service read " + data.path()));
        }
    }

    private Optional<CheckFinding> dropIn(String name, PrimaryFence.Server server) {
        Path data = server.dataDirectory();
        Optional<String> unit = PostgresUnit.of(root, data);
        if (unit.isEmpty()) {
            return unfenced(
                    name + "the program that starts PostgreSQL",
                    "run " + FenceDropIn.SCRIPT + " before each start (docs/failover/safety.md)");
        }
        FenceDropIn wanted = new FenceDropIn(unit.get(), stateDirectory(), data);
        Path file = root.resolve(wanted.file());
        boolean isWritten = Files.exists(file);
        return (isWritten ? faultOf(name, wanted, file) : Optional.<CheckFinding>empty())
                .or(() -> loaded(name + unit.get(), commandsBeforeStart(unit.get()), isWritten));
    }

    /// The service creates the usual directory at its first start. Until then, the settings name the socket's directory.
    private Path stateDirectory() {
        Path usual = Path.of(StandardFiles.STATE_DIRECTORY);
        Path state = settings.control().stateDirectory();
        return state.equals(settings.control().directory()) && !Files.exists(usual) ? usual : state;
    }

    private static Optional<CheckFinding> faultOf(String name, FenceDropIn wanted, Path file) {
        try {
            return wanted.faultOf(Files.readString(file))
                    .map(fault ->
                            fail(
                                    name
                                            + file
                                            + " does not prevent a replaced primary from starting: "
                                            + fault,
                                    REPAIR));
        } catch (IOException e) {
            return Optional.of(warn(name + file + " cannot be read: " + e, "chmod 644 " + file));
        }
    }

    /// Judges what systemd has read; a drop-in that it has not read does nothing.
    ///
    /// @param unit begins the text of a finding
    /// @param isWritten whether the drop-in of `setup` exists
    static Optional<CheckFinding> loaded(String unit, CommandOutcome shown, boolean isWritten) {
        if (shown instanceof CommandOutcome.TimedOut) {
            return Optional.of(
                    undecided(
                            unit
                                    + " may not consult pgwatchdog before it starts: the query to systemd timed out",
                            "check that systemctl show responds"));
        }
        // On a host without D-Bus systemd answers only root, and the file has to do.
        if (isWritten && shown instanceof CommandOutcome.Exited && !shown.succeeded()) {
            return Optional.empty();
        }
        if (!shown.printed().contains(FenceDropIn.SCRIPT)) {
            return unfenced(unit, REPAIR);
        }
        return shown.printed().lines().anyMatch("NeedDaemonReload=yes"::equals)
                ? Optional.of(
                        warn(
                                unit + " has been changed, but systemd still uses the old settings",
                                "systemctl daemon-reload"))
                : Optional.empty();
    }

    private static Optional<CheckFinding> unfenced(String starter, String remedy) {
        return Optional.of(
                warn(
                        starter
                                + " does not consult pgwatchdog before a start: after a crash of the host, a"
                                + " replaced primary accepts writes until pgwatchdog runs",
                        remedy));
    }

    private static CommandOutcome commandsBeforeStart(String unit) {
        CommandLine show =
                CommandLine.shell(
                        "systemctl",
                        "systemctl show -p ExecStartPre -p NeedDaemonReload " + ShellWord.of(unit));
        return new CommandRunner().runQuietly(show, LIMIT);
    }
}
