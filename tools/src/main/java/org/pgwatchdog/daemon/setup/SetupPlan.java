package org.pgwatchdog.daemon.setup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The findings of `setup` and the files that it will write. Nothing is written before [#write].
public final class SetupPlan {
    private final List<String> report;
    private final List<FileChange> files;
    private final List<Action> actions;
    private final String next;

    /// Something to do when the files are written.
    interface Action {
        /// Does it.
        ///
        /// @return a line that says what was done; may be empty
        String run() throws IOException;
    }

    SetupPlan(List<String> report, List<FileChange> files, List<Action> actions, String next) {
        this.actions = List.copyOf(actions);
        this.report = List.copyOf(report);
        this.files = List.copyOf(files);
        this.next = next;
    }

    /// The findings, and each line to write with its reason.
    public List<String> report() {
        return report;
    }

    /// The next command for the operator.
    public String next() {
        return next;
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
