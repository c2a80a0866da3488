package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.pgwatchdog.command.Account;
import org.pgwatchdog.daemon.json.JsonOut;

/// The findings of `setup` and the files that it will write. Nothing is written before [#write].
///
/// @param findings what was found, and each line to write with its reason
/// @param next the next command for the operator
/// @param preparations what is done before the files are written, so that its failure leaves the host unchanged
/// @param lastWarning a warning that is printed after everything else, because clients may not reach the cluster
public record SetupPlan(
        SetupReport findings,
        List<FileChange> files,
        List<Action> actions,
        String next,
        List<Action> preparations,
        Optional<String> lastWarning,
        SetupSummary summary) {
    /// Something to do when the files are written.
    interface Action {
        /// Does it.
        ///
        /// @return a line that says what was done; may be empty
        String run() throws IOException;

        /// The same action, done with the privileges of this user.
        default Action by(Optional<Account> user) {
            if (this instanceof Warning) {
                return this;
            }
            Action delegated = () -> Delegates.as(user, this::run);
            return this instanceof Incidental ? delegated.incidental() : delegated;
        }

        /// The same action, which does not count as a change of the host.
        default Action incidental() {
            return new Incidental(this);
        }

        /// An action that only prints a warning.
        static Action warning(String text) {
            return new Warning(text);
        }
    }

    private record Warning(String text) implements Action {
        @Override
        public String run() {
            return text;
        }
    }

    private record Incidental(Action action) implements Action {
        @Override
        public String run() throws IOException {
            return action.run();
        }
    }

    /// Whether [#write] changes anything on the host, apart from the copies that pgwatchdog keeps for other hosts.
    public boolean changesHost() {
        return !files.isEmpty()
                || !preparations.isEmpty()
                || actions.stream()
                        .anyMatch(action ->
                                !(action instanceof Incidental || action instanceof Warning));
    }

    /// The same plan with another next step.
    SetupPlan withNext(String step) {
        return new SetupPlan(findings, files, actions, step, preparations, lastWarning, summary);
    }

    SetupPlan withReport(SetupReport lines) {
        return new SetupPlan(lines, files, actions, next, preparations, lastWarning, summary);
    }

    /// Prints the details, makes the changes unless this is a dry run, and prints the summary and the next step.
    public void runAndPrint(boolean isDryRun, Consumer<String> out) throws IOException {
        findings.details().forEach(out);
        SetupReport done;
        try {
            done = isDryRun ? new SetupReport() : write();
        } catch (IOException e) {
            findings.remarks().forEach(out);
            throw e;
        }
        done.details().forEach(out);
        out.accept("");
        summary.lines(files.stream().map(FileChange::file).distinct().toList(), isDryRun)
                .forEach(out);
        findings.remarks().forEach(out);
        done.remarks().forEach(out);
        shownKey(isDryRun).ifPresent(out);
        out.accept("next: " + (isDryRun && changesHost() ? "the same without --dry-run" : next));
        lastWarning.ifPresent(warning -> out.accept("warning: " + warning));
    }

    /// Makes the changes unless this is a dry run, and returns the result for a configuration tool.
    /// Its `command` is the shell command in `next`, if that has one.
    public JsonOut runForJson(boolean isDryRun) throws IOException {
        List<String> lines = new ArrayList<>(findings.lines());
        if (!isDryRun) {
            lines.addAll(write().lines());
        }
        shownKey(isDryRun).ifPresent(lines::add);
        return new JsonOut()
                .put("changed", changesHost())
                .put("files", files.stream().map(change -> change.file().toString()).toList())
                .put(
                        "command",
                        Optional.of(next.replaceFirst(" +# .*", ""))
                                .filter(text -> text.startsWith("systemctl ")))
                .put("next", next)
                .put("warning", lastWarning)
                .put("dryRun", isDryRun)
                .put("report", lines);
    }

    /// A dry run does not store the key that it has generated.
    private Optional<String> shownKey(boolean isDryRun) {
        return Optional.of(summary.key()).filter(text -> !isDryRun && !text.isEmpty());
    }

    /// The same plan, in which root writes no file whose path another user can redirect.
    SetupPlan delegatedTo(Delegates delegates) throws IOException, SetupRefusal {
        List<FileChange> delegated = new ArrayList<>();
        for (FileChange change : files) {
            delegated.add(change.by(delegates.forLocation(change.file())));
            delegated.getLast().requirePermission();
        }
        return new SetupPlan(
                findings, delegated, actions, next, preparations, lastWarning, summary);
    }

    /// Makes the preparations, writes all files, and then does the rest.
    ///
    /// @return one line for each written file
    private SetupReport write() throws IOException {
        var written = new SetupReport();
        for (Action preparation : preparations) {
            written.add(preparation.run());
        }
        for (FileChange change : files) {
            String copy =
                    change.write()
                            .map(file -> "; the previous version is saved as " + file)
                            .orElse("");
            written.add("written: " + change.file() + copy);
        }
        for (Action action : actions) {
            Optional.of(action.run())
                    .filter(line -> !line.isEmpty())
                    .ifPresent(action instanceof Warning ? written::warn : written::add);
        }
        return written;
    }
}
