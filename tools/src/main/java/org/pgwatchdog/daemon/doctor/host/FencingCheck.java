package org.pgwatchdog.daemon.doctor.host;

import static org.pgwatchdog.daemon.doctor.check.CheckFinding.fail;
import static org.pgwatchdog.daemon.doctor.check.CheckFinding.ok;
import static org.pgwatchdog.daemon.doctor.check.CheckFinding.warn;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.CommandLine;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.command.CommandRunner;
import org.pgwatchdog.daemon.doctor.check.CheckFinding;
import org.pgwatchdog.daemon.placement.LocalServers;
import org.pgwatchdog.daemon.service.FenceDropIn;
import org.pgwatchdog.daemon.service.PostgresUnit;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.PrimaryFence;

/// `primary-fencing`: the PostgreSQL of this host can be kept from accepting writes beside a new primary.
record FencingCheck(WatchdogSettings settings) {
    private static final Duration LIMIT = Duration.ofSeconds(3);
    private static final Path ROOT = Path.of("/");

    List<CheckFinding> look() {
        List<PrimaryFence.Server> servers = LocalServers.of(settings);
        if (servers.isEmpty()) {
            return fail(
                            "primary_fencing is on, but no backend with a backend_data_directory<N> is on this"
                                    + " host",
                            "correct backend_hostname<N> and backend_data_directory<N>, or set"
                                    + " primary_fencing = off here")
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
        return problem.orElseGet(
                        () -> ok(name + server.dataDirectory() + " can be suspended and ended"))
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
                                                + "no process of PostgreSQL is visible, but "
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
                                            + " listens at port "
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
        Optional<String> unit = PostgresUnit.of(ROOT, server.dataDirectory());
        Optional<CommandOutcome> shown = unit.map(FencingCheck::commandsBeforeStart);
        if (shown.filter(text -> text.printed().contains(FenceDropIn.SCRIPT)).isPresent()) {
            return Optional.empty();
        }
        // On a host without D-Bus systemd answers only root, and the file has to do.
        if (shown.filter(text -> text instanceof CommandOutcome.Exited && !text.succeeded())
                        .isPresent()
                && Files.exists(ROOT.resolve(FenceDropIn.fileOf(unit.orElseThrow())))) {
            return Optional.empty();
        }
        if (shown.filter(CommandOutcome.TimedOut.class::isInstance).isPresent()) {
            return Optional.of(
                    warn(
                            name
                                    + "systemd did not say in time whether "
                                    + unit.orElseThrow()
                                    + " asks pgwatchdog before a start",
                            "run pgwatchdog doctor again"));
        }
        return Optional.of(
                warn(
                        name
                                + unit.orElse("what starts PostgreSQL")
                                + " does not ask pgwatchdog before a start: after a crash of the host a replaced"
                                + " primary accepts writes until pgwatchdog runs",
                        unit.isPresent()
                                ? "pgwatchdog setup, then systemctl daemon-reload"
                                : "run "
                                        + FenceDropIn.SCRIPT
                                        + " before each start (docs/safety.md)"));
    }

    /// As systemd knows them; a drop-in that it has not read does nothing.
    private static CommandOutcome commandsBeforeStart(String unit) {
        CommandLine show =
                CommandLine.shell("systemctl", "systemctl show -p ExecStartPre '" + unit + "'");
        return new CommandRunner().runQuietly(show, LIMIT);
    }
}
