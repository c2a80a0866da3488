package org.pgwatchdog.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import org.pgwatchdog.command.time.Workers;

/// A user of this host, on whose behalf root does the work that this user can influence.
///
/// The kernel then applies the user's permissions to every file and program, so that no symbolic link, hard link or file name
/// gives the user more than it already has. The switch applies to **all threads** of the process. It is meant for commands,
/// not for the daemon. In a process that is not root's, or that has switched already, it has no effect.
///
/// @param gid the primary group according to the user database
public record Account(String name, int uid, int gid, Path home) {
    /// Work that returns a result.
    public interface Work<T, E extends Exception> {
        T call() throws IOException, E;
    }

    /// Looks the user up by name; empty if there is no such user.
    public static Optional<Account> named(String name) {
        return ProcessUser.lookUp(name);
    }

    /// The owner of a file; empty if the user database does not have that user ID.
    public static Optional<Account> owning(Path file) throws IOException {
        return ProcessUser.lookUp((Integer) Files.getAttribute(file, "unix:uid"));
    }

    /// Whether this process has the privileges of root at the moment.
    public static boolean isProcessRoot() {
        return ProcessUser.isRoot();
    }

    public boolean isRoot() {
        return uid == 0;
    }

    /// Does the work as this user, and returns to root afterwards. Programs that the work starts cannot return to root.
    ///
    /// @throws IOException also if the switch fails; the work is then not done
    public <T, E extends Exception> T call(Work<T, E> work) throws IOException, E {
        if (isRoot() || !isProcessRoot()) {
            return work.call();
        }
        try (var _ = ProcessUser.borrow(this)) {
            return work.call();
        }
    }

    /// Continues as this user for the rest of the process. The calling thread, and the threads and programs that it starts
    /// later, keep `CAP_NET_ADMIN` and `CAP_NET_RAW`, which the service has, too.
    public void become() throws IOException {
        if (!isRoot() && isProcessRoot()) {
            ProcessUser.become(this);
            Workers.renewThreads();
        }
    }

    /// Whether this user can make the path lead to another file, because it may change a directory on the way. The file need
    /// not exist. Only root may ask this.
    public boolean canRedirect(Path path) throws IOException {
        for (PathSteps.Step step : PathSteps.of(path)) {
            if (owns(step.directory())
                    || (mayWrite(step.directory())
                            && (!step.isSticky() || isMissingOrOwned(step.entry())))) {
                return true;
            }
        }
        return false;
    }

    /// Whether this user can redirect the path, or change the file or directory that it leads to. Only root may ask this.
    public boolean canChange(Path path) throws IOException {
        return canRedirect(path)
                || (Files.exists(path) && (owns(path.toRealPath()) || mayWrite(path)));
    }

    private boolean isMissingOrOwned(Path entry) throws IOException {
        return !Files.exists(entry, LinkOption.NOFOLLOW_LINKS) || owns(entry);
    }

    private boolean owns(Path file) throws IOException {
        return Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS).equals(uid);
    }

    /// The kernel is asked, because groups and access control lists count, too.
    private boolean mayWrite(Path file) throws IOException {
        return call(() -> Files.isWritable(file));
    }
}
