package org.pgwatchdog.tools.doctor.host;

import static org.pgwatchdog.tools.doctor.check.CheckFinding.fail;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.okIfNone;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.pgwatchdog.bridge.conf.BridgeSettings;
import org.pgwatchdog.daemon.wiring.OwnAddress;
import org.pgwatchdog.session.HostMounts;
import org.pgwatchdog.tools.doctor.check.CheckFinding;

/// `sandbox`: programs started by this process have the rights that the configured commands need. A service manager may
/// restrict them.
record SandboxCheck(NodeSubject subject) {
    private static final Pattern SUDO = Pattern.compile("(^|[\\s;&|(/])sudo\\s");
    private static final Path STATUS = Path.of("/proc/self/status");
    private static final String ROOT = "root";

    List<CheckFinding> look() {
        var findings = new ArrayList<CheckFinding>();
        if (hasNoNewPrivileges() && !ROOT.equals(System.getProperty("user.name"))) {
            commands()
                    .forEach((key, text) -> {
                        if (SUDO.matcher(text).find()) {
                            findings.add(
                                    fail(
                                            key
                                                    + " uses sudo, which cannot work: this process and its children cannot gain"
                                                    + " privileges (NoNewPrivileges)",
                                            "remove NoNewPrivileges= from the service's unit, and the Protect...,"
                                                    + " Restrict... and Private... options that imply it"));
                        }
                    });
        }
        subject.settings().bridge().backends().stream()
                .filter(BridgeSettings.Backend::isUsed)
                .forEach(backend -> {
                    socket(backend, findings);
                    data(backend, findings);
                });
        return okIfNone(
                findings,
                "the service's sandbox does not hide files from commands or restrict their privileges");
    }

    private static void socket(BridgeSettings.Backend backend, List<CheckFinding> findings) {
        Path directory = Path.of(backend.host().isEmpty() ? "/tmp" : backend.host());
        if (directory.isAbsolute() && HostMounts.isHidden(directory)) {
            findings.add(
                    fail(
                            "backend "
                                    + backend.id()
                                    + ": this process has a private "
                                    + directory
                                    + ", so it cannot see PostgreSQL's socket there",
                            "remove PrivateTmp= (or any other option that hides "
                                    + directory
                                    + ") from the service's unit, or change unix_socket_directories"));
        }
    }

    private static void data(BridgeSettings.Backend backend, List<CheckFinding> findings) {
        String directory = backend.dataDirectory();
        boolean here =
                backend.host().isEmpty()
                        || backend.host().startsWith("/")
                        || OwnAddress.isHere(backend.host());
        if (here && directory.startsWith("/") && HostMounts.isReadOnlyHere(Path.of(directory))) {
            findings.add(
                    fail(
                            "backend "
                                    + backend.id()
                                    + ": commands cannot write to "
                                    + directory
                                    + ", which is read-only only for this process: a promotion would fail",
                            "remove ProtectSystem= from the service's unit, or add ReadWritePaths="
                                    + directory));
        }
    }

    /// All commands that a takeover or failover runs, by parameter.
    private Map<String, String> commands() {
        Map<String, String> all = new LinkedHashMap<>(subject.addressCommands());
        all.put("wd_escalation_command", subject.settings().vip().escalationCommand());
        all.put("wd_de_escalation_command", subject.settings().vip().deEscalationCommand());
        all.putAll(subject.backendCommands("follow_primary_command"));
        return all;
    }

    private static boolean hasNoNewPrivileges() {
        try {
            return Files.readAllLines(STATUS).stream()
                    .anyMatch(line -> line.matches("NoNewPrivs:\\s*1"));
        } catch (IOException _) {
            return false;
        }
    }
}
