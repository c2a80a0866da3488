package org.pgwatchdog.tools.demo;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The user who runs PostgreSQL, which refuses to run as root: the current user, or another one if that is root.
///
/// @param prefix the command that runs its arguments as that user; empty for the current user
/// @param other the other user, who must own the files
record OrdinaryUser(List<String> prefix, Optional<UserPrincipal> other) {
    private static final List<String> NAMES = List.of("postgres", "nobody");

    /// Both programs belong to util-linux; `setpriv` may be missing in small installations.
    private static final String BECOME =
            "if command -v setpriv >/dev/null; then"
                    + " exec setpriv --reuid=\"$0\" --regid=\"$(id -g \"$0\")\" --clear-groups \"$@\";"
                    + " else exec runuser -u \"$0\" -- \"$@\"; fi";

    /// @throws IOException if the current user is root but cannot run programs as another user
    static OrdinaryUser find() throws IOException, InterruptedException {
        if (!isRoot()) {
            return new OrdinaryUser(List.of(), Optional.empty());
        }
        for (String name : NAMES) {
            var user = new OrdinaryUser(List.of("sh", "-c", BECOME, name), principal(name));
            if (user.other().isPresent() && user.canRun("true")) {
                return user;
            }
        }
        throw new IOException(
                "PostgreSQL refuses to run as root, and root may not become another user here;"
                        + " run the demonstration as an ordinary user");
    }

    /// A process of that user, not started yet.
    ProcessBuilder process(List<String> words) {
        List<String> command = new ArrayList<>(prefix);
        command.addAll(words);
        ProcessBuilder builder = new ProcessBuilder(command);
        // The current user's settings are for other servers.
        builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
        builder.environment().put("LC_ALL", "C");
        return builder;
    }

    /// Whether that user can run a program.
    boolean canRun(String program) throws InterruptedException {
        try {
            return process(List.of(program))
                            .directory(Path.of("/").toFile())
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException _) {
            return false;
        }
    }

    private static boolean isRoot() {
        try {
            return Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0);
        } catch (IOException | UnsupportedOperationException _) {
            return "root".equals(System.getProperty("user.name"));
        }
    }

    private static Optional<UserPrincipal> principal(String name) {
        try {
            return Optional.of(
                    FileSystems.getDefault()
                            .getUserPrincipalLookupService()
                            .lookupPrincipalByName(name));
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
