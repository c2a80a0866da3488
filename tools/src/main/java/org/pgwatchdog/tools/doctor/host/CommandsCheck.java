package org.pgwatchdog.tools.doctor.host;

import static org.pgwatchdog.tools.doctor.check.CheckFinding.fail;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.okIfNone;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.warn;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.BridgeSettings;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.bridge.FollowScript;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.vip.ConfigProblem;

/// `commands`: every program that a takeover or failover runs exists, is executable, and cannot be changed by other
/// users.
record CommandsCheck(NodeSubject subject) {
    private static final String REMEDY = "correct the command, or install the program";

    List<CheckFinding> look() {
        var findings = new ArrayList<CheckFinding>();
        for (ConfigProblem problem : subject.vip().problems()) {
            findings.add(
                    problem.fatal()
                            ? fail(problem.text(), REMEDY)
                            : warn(
                                    problem.text(),
                                    "correct it, or run chmod o-w on the files that other users can modify"));
        }
        Map<String, String> commands = commands();
        commands.forEach((key, text) ->
                ShellProgram.of(text)
                        .flatMap(program -> problem(key, program))
                        .ifPresent(findings::add));
        // The programs for the virtual IP are among the problems above; only their sudo is left.
        Map<String, String> withAddress = new LinkedHashMap<>(commands);
        withAddress.putAll(subject.addressCommands());
        findings.addAll(SudoCheck.look(withAddress, subject.settings().vip().delegateIp()));
        ping().ifPresent(findings::add);
        leftBehind().ifPresent(findings::add);
        deletesUnasked().ifPresent(findings::add);
        return okIfNone(findings, names(commands));
    }

    /// The configured shell commands by parameter, without those that a daemon with this configuration never runs.
    private Map<String, String> commands() {
        WatchdogSettings settings = subject.settings();
        Map<String, String> all = new LinkedHashMap<>();
        all.put("wd_escalation_command", settings.vip().escalationCommand());
        all.put("wd_de_escalation_command", settings.vip().deEscalationCommand());
        if (!settings.lifecheck().trustedServers().isEmpty()) {
            all.put("trusted_server_command", settings.lifecheck().trustedServerCommand());
        }
        all.putAll(subject.backendCommands(followPrimary()));
        all.values().removeIf(String::isBlank);
        return all;
    }

    /// The name that the operator uses.
    private String followPrimary() {
        return new WrittenNames(subject).of("follow_primary_command");
    }

    private static Optional<CheckFinding> problem(String key, ShellProgram program) {
        return switch (program) {
            case ShellProgram.Missing(var word) ->
                    Optional.of(fail(key + ": there is no program " + word, REMEDY));
            case ShellProgram.NotExecutable(var file) ->
                    Optional.of(
                            fail(
                                    key + ": " + file + " is not executable for this user",
                                    "chmod +x " + file));
            case ShellProgram.ChangeableByOthers(var file) ->
                    Optional.of(warn(key + ": any user can modify " + file, "chmod o-w " + file));
            case ShellProgram.InOrder _ -> Optional.empty();
        };
    }

    /// Warns if the other standbys stay with the old primary after a failover.
    private Optional<CheckFinding> leftBehind() {
        BridgeSettings bridge = subject.settings().bridge();
        long backends = bridge.backends().stream().filter(BridgeSettings.Backend::isUsed).count();
        boolean alone =
                bridge.mode() != BridgeSettings.Mode.OFF
                        && bridge.clusteringMode()
                                == BridgeSettings.ClusteringMode.STREAMING_REPLICATION
                        && backends > 2
                        && bridge.commands().promotes()
                        && bridge.commands().followPrimary().isBlank();
        String key = followPrimary();
        return alone
                ? Optional.of(
                        warn(
                                "without "
                                        + key
                                        + " the other standbys receive no WAL after a failover: they are detached, and"
                                        + " if the new primary fails, none can take over",
                                "set "
                                        + key
                                        + " (Pgpool-II's example has one), unless their primary_conninfo finds the new primary automatically"))
                : Optional.empty();
    }

    /// Warns if the last copy of the data may be deleted.
    private Optional<CheckFinding> deletesUnasked() {
        BridgeSettings bridge = subject.settings().bridge();
        if (bridge.mode() == BridgeSettings.Mode.OFF) {
            return Optional.empty();
        }
        return FollowScript.deletesUnasked(bridge.commands().followPrimary())
                .map(script ->
                        warn(
                                script
                                        + " deletes a standby's data without checking that the new primary is running;"
                                        + " if the new primary fails at that moment, the last copy is lost",
                                "before the deletion, add: pg_isready -h HOST -p PORT || exit 1, with the host"
                                        + " and port of the new primary (%H, %r)"));
    }

    /// Checks for `ping`, which is needed to verify an address that was raised by commands.
    private Optional<CheckFinding> ping() {
        if (!subject.raisesByCommand()) {
            return Optional.empty();
        }
        Path ping = Path.of(subject.settings().vip().commands().pingPath(), "ping");
        return Files.isExecutable(ping) || subject.vip().local()
                ? Optional.empty()
                : Optional.of(
                        fail(
                                "ping_path: there is no program " + ping,
                                "install it (iputils-ping), or correct ping_path"));
    }

    private String names(Map<String, String> commands) {
        var names = new ArrayList<String>();
        if (subject.raisesByCommand()) {
            names.add("if_up_cmd");
            names.add("if_down_cmd");
        }
        names.addAll(commands.keySet());
        return names.isEmpty()
                ? "no command is configured"
                : "the programs are usable: " + String.join(", ", names);
    }
}
