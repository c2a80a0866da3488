package org.pgwatchdog.daemon.setup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.command.Account;

/// The findings of `setup` and the files that it will write. Nothing is written before [#write].
///
/// @param report the findings, and each line to write with its reason
/// @param next the next command for the operator
public record SetupPlan(
        List<String> report, List<FileChange> files, List<Action> actions, String next) {
    /// Something to do when the files are written.
    interface Action {
        /// Does it.
        ///
        /// @return a line that says what was done; may be empty
        String run() throws IOException;

        /// The same action, done with the privileges of this user.
        default Action by(Optional<Account> user) {
            return () -> Delegates.as(user, this::run);
        }
    }

    /// The same plan, in which root writes no file whose path another user can redirect.
    SetupPlan delegatedTo(Delegates delegates) throws IOException, SetupRefusal {
        List<FileChange> delegated = new ArrayList<>();
        for (FileChange change : files) {
            delegated.add(change.by(delegates.forLocation(change.file())));
            delegated.getLast().requirePermission();
        }
        return new SetupPlan(report, delegated, actions, next);
    }

    /// Writes all files, then does the rest.
    ///
    /// @return one line for each written file
    public List<String> write() throws IOException {
        List<String> written = new ArrayList<>();
        for (FileChange change : files) {
            String copy =
                    change.write()
                            .map(file -> "; the previous version is saved as " + file)
                            .orElse("");
            written.add("written: " + change.file() + copy);
        }
        for (Action action : actions) {
            Optional.of(action.run()).filter(line -> !line.isEmpty()).ifPresent(written::add);
        }
        return written;
    }
}
