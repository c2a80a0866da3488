package org.pgwatchdog.daemon.setup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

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
    }

    /// Writes all files, then does the rest.
    ///
    /// @return one line for each written file
    public List<String> write() throws IOException {
        List<String> written = new ArrayList<>();
        for (FileChange change : files) {
            String copy = change.write().map(file -> "; the file as it was is " + file).orElse("");
            written.add("written: " + change.file() + copy);
        }
        for (Action action : actions) {
            Optional.of(action.run()).filter(line -> !line.isEmpty()).ifPresent(written::add);
        }
        return written;
    }
}
