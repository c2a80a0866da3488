package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.pgwatchdog.daemon.service.ServiceUser;

/// Finds PostgreSQL servers, and other programs that manage them, among the processes of this host. Containers are left out.
///
/// @param root the directory of the host's files, `/` for this host
record DatabaseProcesses(Path root) {
    static final String PATRONI = "Patroni";

    /// The products by the names of their daemons.
    private static final Map<String, String> MANAGERS =
            Map.of(
                    "patroni",
                    PATRONI,
                    "patroni.py",
                    PATRONI,
                    "repmgrd",
                    "repmgr",
                    "pg_autoctl",
                    "pg_auto_failover",
                    "stolon-keeper",
                    "Stolon");

    /// A unit of the system. Users can choose the names of their own units, which are in `user.slice`.
    private static final Pattern UNIT =
            Pattern.compile(
                    "(?m)^[^:\n]*:[^:\n]*:(?!/user\\.slice/)\\S*/([\\w:.@-]+\\.service)(?:/|$)");

    record Manager(String product, String pid) {}

    /// @param unit the systemd unit in which it runs
    record Postmaster(Path data, String user, Optional<String> unit) {
        /// Whether it runs in a unit for PostgreSQL, and not in that of another program or in a login session.
        boolean hasOwnUnit() {
            return unit.filter(name -> name.contains("postgres")).isPresent();
        }
    }

    private interface Reader<T> {
        Optional<T> read(Path process, String program) throws IOException;
    }

    Optional<Manager> manager() {
        return scan((process, program) ->
                        Optional.ofNullable(MANAGERS.get(program))
                                .map(product ->
                                        new Manager(
                                                product, String.valueOf(process.getFileName()))))
                .stream()
                .findFirst();
    }

    /// The other processes of a server change their command lines to `postgres: ...`.
    List<Postmaster> postmasters() {
        return scan((process, program) ->
                        program.matches("postgres|postmaster")
                                ? postmaster(process)
                                : Optional.<Postmaster>empty())
                .stream()
                .distinct()
                .toList();
    }

    /// A control character in the directory's name could add lines to the files that `setup` writes.
    private static Optional<Postmaster> postmaster(Path process) throws IOException {
        return Optional.of(
                        new Postmaster(
                                Files.readSymbolicLink(process.resolve("cwd")),
                                Files.getOwner(process).getName(),
                                unit(process)))
                .filter(found -> found.data().toString().matches("/\\P{Cc}*"));
    }

    private <T> List<T> scan(Reader<T> reader) {
        List<T> found = new ArrayList<>();
        for (Path process : HostScan.list(root.resolve("proc"), "[0-9]*")) {
            try {
                Optional<T> one = reader.read(process, program(process));
                if (one.isPresent() && !isInContainer(process) && isTrusted(process)) {
                    found.add(one.get());
                }
            } catch (IOException _) {
                // The process has exited, or belongs to another user.
            }
        }
        return found;
    }

    /// The name of the program, or of the script or module that Python runs.
    private static String program(Path process) throws IOException {
        return Pattern.compile("\0")
                .splitAsStream(FileChange.read(process.resolve("cmdline")))
                .map(word ->
                        word.startsWith("postgres: ")
                                ? word
                                : word.substring(word.lastIndexOf('/') + 1))
                .dropWhile(word -> word.matches("(platform-)?python[0-9.]*|-.*"))
                .findFirst()
                .orElse("");
    }

    /// Such a process has a second process ID.
    private static boolean isInContainer(Path process) throws IOException {
        return FileChange.read(process.resolve("status"))
                .lines()
                .anyMatch(line -> line.matches("NSpid:(\\s+\\d+){2,}"));
    }

    /// Any user can give a process one of these names.
    private static boolean isTrusted(Path process) throws IOException {
        return List.of("root", ServiceUser.PACKAGED.name(), System.getProperty("user.name"))
                        .contains(Files.getOwner(process).getName())
                || unit(process)
                        .filter(name ->
                                name.matches(".*(postgres|patroni|repmgr|pgautofailover|stolon).*"))
                        .isPresent();
    }

    private static Optional<String> unit(Path process) throws IOException {
        return UNIT.matcher(FileChange.read(process.resolve("cgroup")))
                .results()
                .map(found -> found.group(1))
                .findFirst();
    }
}
