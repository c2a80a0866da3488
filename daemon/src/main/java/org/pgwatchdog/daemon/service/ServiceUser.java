package org.pgwatchdog.daemon.service;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.command.Account;
import org.pgwatchdog.command.CommandLine;
import org.pgwatchdog.command.CommandRunner;
import org.pgwatchdog.command.shell.ShellWord;

/// The user as whom systemd runs the daemon of this host. Root reads every file, this user may not.
public record ServiceUser(String name) {
    /// The user in the packaged unit, who also owns the files of PostgreSQL's packages.
    public static final ServiceUser PACKAGED = new ServiceUser("postgres");

    /// Names the service's user where no systemd unit does. Set in `/etc/pgwatchdog/environment`, and in the container image.
    public static final String VARIABLE = "PGWATCHDOG_USER";

    private static final Duration LIMIT = Duration.ofSeconds(5);

    /// The user that [#VARIABLE] names.
    public static Optional<ServiceUser> ofEnvironment() {
        return Optional.ofNullable(System.getenv(VARIABLE))
                .filter(name -> !name.isEmpty())
                .map(ServiceUser::new);
    }

    /// The user that [#VARIABLE] names, or else the one in the unit of this host, with what the operator has changed in it.
    /// Empty if there is no such unit, or if this process is not root's and so meets what the service meets, or cannot try it.
    public static Optional<ServiceUser> ofThisHost() {
        return isRoot() ? ofEnvironment().or(ServiceUser::ofUnit) : Optional.empty();
    }

    private static Optional<ServiceUser> ofUnit() {
        CommandLine show =
                CommandLine.shell(
                        "systemctl",
                        "systemctl show -p LoadState -p User pgwatchdog.service 2>/dev/null");
        List<String> shown = new CommandRunner().runQuietly(show, LIMIT).printed().lines().toList();
        return shown.stream()
                .filter(line -> line.startsWith("User=") && shown.contains("LoadState=loaded"))
                .map(line -> line.substring("User=".length()).strip())
                .findFirst()
                .map(name -> new ServiceUser(name.isEmpty() ? "root" : name));
    }

    /// Whether this process may read every file, and may act as another user.
    public static boolean isRoot() {
        return Account.isProcessRoot();
    }

    /// The account of this user; empty if the host has none.
    public Optional<Account> account() {
        return Account.named(name);
    }

    /// What is wrong with each of these existing files that the service cannot read, and how to mend it; empty if it can read
    /// all of them. No other thread may be at work, because the whole process switches to the user.
    public List<Unreadable> unreadable(List<Path> files) {
        Optional<Account> account = account();
        try {
            return account.isEmpty() ? List.of() : account.get().call(() -> closed(files));
        } catch (IOException _) {
            // Root cannot become another user here, as in some containers.
            return List.of();
        }
    }

    /// Names the directory in place of a file if the directory is closed.
    private List<Unreadable> closed(List<Path> files) {
        return files.stream()
                .map(Path::toAbsolutePath)
                .filter(file -> !Files.isReadable(file))
                .map(file ->
                        Optional.ofNullable(file.getParent())
                                .filter(directory -> !Files.isExecutable(directory))
                                .orElse(file))
                .distinct()
                .map(file -> new Unreadable(file, name))
                .toList();
    }

    /// A file or directory that is closed to the service.
    public record Unreadable(Path file, String user) {
        /// What is wrong.
        public String problem() {
            return file + " cannot be read by the service, which runs as " + user;
        }

        /// The command that mends it. Passwords must be closed to the group, so the group is no way.
        public String remedy() {
            return "chown " + user + " " + ShellWord.of(file.toString());
        }

        @Override
        public String toString() {
            return problem() + "; run: " + remedy();
        }
    }
}
