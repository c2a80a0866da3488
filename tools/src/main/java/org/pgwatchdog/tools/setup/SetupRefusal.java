package org.pgwatchdog.tools.setup;

import java.util.List;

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

    /// The problem and the remedy.
    public List<String> lines() {
        return lines;
    }
}
