package org.pgwatchdog.tools.doctor.host;

import static org.pgwatchdog.tools.doctor.check.CheckFinding.fail;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.undecided;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.command.CommandLine;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.command.CommandRunner;
import org.pgwatchdog.tools.doctor.check.CheckFinding;

/// Whether `sudo` runs what follows it in a command, without a password. Nothing is run: `sudo -l` only says whether it
/// would be.
final class SudoCheck {
    private static final Duration LIMIT = Duration.ofSeconds(5);

    /// `sudo` with a plain command behind it, up to where the shell begins another one.
    private static final Pattern SUDO = Pattern.compile("\\s*((?:/\\S*/)?sudo)\\s+([^;&|<>()`]+)");

    /// What pgpool puts in: `$_IP_$`, `%d`.
    private static final Pattern ADDRESS = Pattern.compile("\\$_IP_\\$");

    private static final Pattern PLACEHOLDER = Pattern.compile("%[a-zA-Z]");

    private SudoCheck() {}

    /// @param commands shell commands by parameter
    /// @param address the virtual IP, if there is one
    static List<CheckFinding> look(Map<String, String> commands, Optional<String> address) {
        List<CheckFinding> findings = new ArrayList<>();
        commands.forEach((key, text) -> {
            Matcher found = SUDO.matcher(text);
            if (found.lookingAt()) {
                String behind =
                        ADDRESS.matcher(found.group(2).strip())
                                .replaceAll(Matcher.quoteReplacement(address.orElse("0.0.0.0")));
                finding(
                                key,
                                behind,
                                ask(found.group(1), PLACEHOLDER.matcher(behind).replaceAll("0")))
                        .ifPresent(findings::add);
            }
        });
        return findings;
    }

    /// Empty if sudo would run the command, or if sudo could not be run.
    static Optional<CheckFinding> finding(String key, String behind, CommandOutcome outcome) {
        if (outcome instanceof CommandOutcome.TimedOut) {
            return Optional.of(
                    undecided(
                            key + ": sudo -l timed out",
                            "check that sudo -l responds for the service's user"));
        }
        String said = outcome.lastLine().isEmpty() ? "" : " (" + outcome.lastLine() + ")";
        return outcome instanceof CommandOutcome.Exited(int code, _) && code == 1
                ? Optional.of(
                        fail(
                                key
                                        + ": sudo does not let "
                                        + System.getProperty("user.name")
                                        + " run this without a password: "
                                        + behind
                                        + said,
                                "add a NOPASSWD rule for it in /etc/sudoers.d"))
                : Optional.empty();
    }

    private static CommandOutcome ask(String sudo, String behind) {
        List<String> words = List.of("-c", "exec " + sudo + " -n -l " + behind);
        return new CommandRunner()
                .runQuietly(new CommandLine("sudo", Path.of("/bin/sh"), words), LIMIT);
    }
}
