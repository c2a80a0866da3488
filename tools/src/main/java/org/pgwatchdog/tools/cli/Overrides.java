package org.pgwatchdog.tools.cli;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.pgwatchdog.replication.membership.Objection;

/// Reads the values of the option `--override`.
final class Overrides {
    private Overrides() {}

    /// @param allowed the objections that the command can have
    static Set<Objection> parse(BaseCommand command, List<String> words, Objection... allowed) {
        List<String> known = Stream.of(allowed).map(Objection::word).toList();
        for (String word : words) {
            if (!known.contains(word)) {
                throw command.usageError(
                        "--override accepts "
                                + String.join(", ", known)
                                + ", but not '"
                                + word
                                + "'");
            }
        }
        return Objection.named(words);
    }
}
