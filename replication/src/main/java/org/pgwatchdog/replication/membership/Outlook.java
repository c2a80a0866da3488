package org.pgwatchdog.replication.membership;

import java.util.List;

/// What a command about the members would do.
///
/// @param consequences sentences for the operator
/// @param refusal why the command would be refused; empty if it would be accepted
public record Outlook(List<String> consequences, String refusal) {
    public Outlook {
        consequences = List.copyOf(consequences);
    }

    public static Outlook of(List<String> consequences) {
        return new Outlook(consequences, "");
    }
}
