package org.pgwatchdog.daemon.service;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// What `primary_fencing` adds to PostgreSQL's unit: before each start a small script looks whether the server may start as a
/// primary. Without the package the script is missing, and PostgreSQL starts as ever.
///
/// @param unit the unit's name with `.service`
/// @param state pgwatchdog's `state_dir`
/// @param data the data directory of the server
public record FenceDropIn(String unit, Path state, Path data) {
    /// The script's name, by which the unit's settings are recognised.
    public static final String SCRIPT = "primary-fence.sh";

    private static final Path PACKAGED = Path.of("/usr/lib/pgwatchdog/lib");

    /// A path in which neither systemd nor the shell gives any character a special meaning.
    private static final Pattern PLAIN = Pattern.compile("[\\w/.,:=+@\\-\\P{ASCII}]+");

    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");

    private static final Pattern NAMED_SCRIPT =
            Pattern.compile("[ \"](/[\\w/.,:=+@-]*/" + Pattern.quote(SCRIPT) + ")");

    /// The file below the root directory of the host.
    public String file() {
        return fileOf(unit);
    }

    /// The same for a unit.
    public static String fileOf(String unit) {
        return "etc/systemd/system/" + unit + ".d/pgwatchdog.conf";
    }

    /// The content of the file.
    public String text() {
        return """
        # For primary_fencing: a former primary starts read-only, until pgwatchdog knows that none has replaced it.
        [Service]
        """
                + lines(script());
    }

    /// Plain paths stand in the shell's command, where `pgwatchdog-postgresql@.service` of every release finds the data
    /// directory. Other paths are arguments of the shell, and a comment names the data directory for that service.
    private String lines(Path script) {
        if (Stream.of(script, state, data).map(Path::toString).allMatch(PLAIN.asMatchPredicate())) {
            return "ExecStartPre=/bin/sh -c '[ ! -e %1$s ] || exec /bin/sh %1$s start %2$s %3$s'\n"
                    .formatted(script, state, data);
        }
        return """
        # Data directory: "%s"
        ExecStartPre=/bin/sh -c '[ ! -e "$$0" ] || exec /bin/sh "$$0" "$$@"' %s start %s %s
        """
                .formatted(
                        CONTROL.matcher(data.toString()).replaceAll("?"),
                        quoted(script),
                        quoted(state),
                        quoted(data));
    }

    /// One argument, according to "Quoting" in `systemd.syntax(7)` and "Command lines" in `systemd.service(5)`.
    private static String quoted(Path path) {
        String text = path.toString().replaceAll("[\\\\\"']", "\\\\$0").replaceAll("[%$]", "$0$0");
        return '"'
                + CONTROL.matcher(text)
                        .replaceAll(found -> "\\\\x%02x".formatted((int) found.group().charAt(0)))
                + '"';
    }

    /// Why an existing file with this content does not fence the server; empty if it does. The file may have been written by
    /// another release, or for another installation of pgwatchdog.
    public Optional<String> faultOf(String content) {
        Matcher named = NAMED_SCRIPT.matcher(content);
        Path script = named.find() ? Path.of(named.group(1)) : script();
        List<String> present = content.lines().map(String::strip).toList();
        if (!lines(script).lines().allMatch(present::contains)) {
            return Optional.of(
                    "it does not pass \"%s\" and \"%s\" to %s as two arguments"
                            .formatted(state, data, SCRIPT));
        }
        return Files.isRegularFile(script)
                ? Optional.empty()
                : Optional.of("it names " + script + ", which does not exist");
    }

    /// The script's path: beside the program, where packages and the archive have it. A program from a checkout has none.
    public static Path script() {
        Path program = Path.of(System.getProperty("java.class.path", "")).toAbsolutePath();
        Path directory = program.getParent();
        return directory != null && Files.exists(directory.resolve(SCRIPT))
                ? directory.resolve(SCRIPT)
                : PACKAGED.resolve(SCRIPT);
    }
}
