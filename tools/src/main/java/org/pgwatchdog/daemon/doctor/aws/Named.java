package org.pgwatchdog.daemon.doctor.aws;

import java.util.List;

/// Formats lists of ids as one line. Pure.
final class Named {
    /// Maximum number of ids in one line; the others are only counted.
    private static final int NAMED_MAX = 5;

    private Named() {}

    /// Returns, for example, `a, b, c and 4 more`.
    static String some(List<String> ids) {
        String first = String.join(", ", ids.stream().limit(NAMED_MAX).toList());
        int more = ids.size() - NAMED_MAX;
        return more > 0 ? first + " and " + more + " more" : first;
    }
}
