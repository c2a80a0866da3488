package org.pgwatchdog.tools.cli;

import java.util.List;

/// Thrown if a configuration cannot be used; has one line per problem.
class BadConfiguration extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient List<String> problems;

    BadConfiguration(String problem) {
        this(List.of(problem));
    }

    BadConfiguration(List<String> problems) {
        super(problems.getFirst());
        this.problems = List.copyOf(problems);
    }

    /// Thrown if an option is missing that a configuration file could stand in for.
    static final class Missing extends BadConfiguration {
        private static final long serialVersionUID = 1L;

        Missing(String problem) {
            super(problem);
        }
    }

    final List<String> problems() {
        return problems;
    }
}
