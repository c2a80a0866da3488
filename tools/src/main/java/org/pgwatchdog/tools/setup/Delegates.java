package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.pgwatchdog.command.Account;
import org.pgwatchdog.daemon.service.ConfigurationTrust;
import org.pgwatchdog.daemon.service.ServiceUser;

/// Chooses the user as whom `setup` does a piece of work. What the service's user or postgres can influence is done with the
/// privileges of that user, not with those of root. An empty result means that the process stays as it is.
///
/// @param users the service's user and postgres, except root; empty if this process is not root's
record Delegates(List<Account> users) {
    /// For the user in the unit of this host.
    static Delegates ofThisHost() {
        return of(ServiceUser.ofThisHost().orElse(ServiceUser.PACKAGED));
    }

    static Delegates of(ServiceUser service) {
        return new Delegates(
                Stream.of(service, ServiceUser.PACKAGED)
                        .distinct()
                        .flatMap(user -> user.account().stream())
                        .filter(account -> !account.isRoot() && Account.isProcessRoot())
                        .toList());
    }

    static <T, E extends Exception> T as(Optional<Account> user, Account.Work<T, E> work)
            throws IOException, E {
        return user.isPresent() ? user.get().call(work) : work.call();
    }

    /// Does the work as the user [#forServer] of this data directory.
    static <T, E extends Exception> T asOwnerOf(Path data, Account.Work<T, E> work)
            throws IOException, E {
        return as(ofThisHost().forServer(data), work);
    }

    /// The user who can make this path lead to another file.
    Optional<Account> forLocation(Path file) throws IOException {
        for (Account user : users) {
            if (user.canRedirect(file)) {
                return Optional.of(user);
            }
        }
        return Optional.empty();
    }

    /// The user for a directory or file of PostgreSQL: the one who can change it, or else its owner.
    Optional<Account> forServer(Path path) throws IOException {
        for (Account user : users) {
            if (user.canChange(path)) {
                return Optional.of(user);
            }
        }
        return Account.isProcessRoot() && Files.exists(path)
                ? Account.owning(path).filter(owner -> !owner.isRoot())
                : Optional.empty();
    }

    /// Whether one of the users can influence these configuration files, or a file beside them.
    boolean canInfluence(List<Path> files) throws IOException {
        for (Account user : users) {
            if (ConfigurationTrust.isOpenTo(user, files)) {
                return true;
            }
        }
        for (Path link : users.isEmpty() ? List.<Path>of() : linksBeside(files)) {
            if (forLocation(link).isPresent()) {
                return true;
            }
        }
        return false;
    }

    private static List<Path> linksBeside(List<Path> files) throws IOException {
        List<Path> links = new ArrayList<>();
        for (Path file : files) {
            Path directory = file.getParent();
            if (directory != null && Files.isDirectory(directory)) {
                try (Stream<Path> entries = Files.list(directory)) {
                    entries.filter(Files::isSymbolicLink).forEach(links::add);
                }
            }
        }
        return links;
    }
}
