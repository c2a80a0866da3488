package org.pgwatchdog.tools.setup;

import java.util.List;
import java.util.stream.Stream;

/// Thrown if `setup` cannot create a configuration.
public final class SetupRefusal extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient List<String> lines;

    /// @param lines the problem and the remedy, at least one line
    SetupRefusal(List<?> lines) {
        super(lines.getFirst().toString());
        this.lines = lines.stream().map(Object::toString).toList();
    }

    SetupRefusal(String line) {
        this(List.of(line));
    }

    /// The same with a last line, which says what has become of the run.
    SetupRefusal(List<String> lines, String last) {
        this(Stream.concat(lines.stream(), Stream.of(last)).toList());
    }

    /// The problem and the remedy.
    public List<String> lines() {
        return lines;
    }
}
