package org.pgwatchdog.database.messages;

import java.io.IOException;
import java.io.Serial;
import java.util.Optional;
import java.util.regex.Pattern;
import org.pgwatchdog.command.CommandOutcome;

/// One of PostgreSQL's programs has failed.
///
/// The programs run in the C locale, so their own messages are in English. A message that they pass on from a server is in the
/// language of that server's `lc_messages`, and is recognized only by its form: the severity, a colon and two spaces.
public final class ProgramFailure extends IOException {
    @Serial private static final long serialVersionUID = 1L;

    private static final Pattern ERROR = Pattern.compile("\\b(error|fatal|ERROR|FATAL): +");

    /// A server's error, but not the further lines that libpq adds to it. PostgreSQL 19 can send a warning after a successful login.
    private static final Pattern OF_SERVER =
            Pattern.compile(
                    "(?m)^(?!(?:WARNING|DETAIL|HINT|CONTEXT|QUERY):|LINE \\d|\\s).*?\\S:  (.*)");

    private final String reason;
    private final boolean timeout;
    private final boolean refusal;

    private ProgramFailure(String program, String reason, boolean timeout, boolean refusal) {
        super(program + " failed: " + reason);
        this.reason = reason;
        this.timeout = timeout;
        this.refusal = refusal;
    }

    @SuppressWarnings("exports")
    public static ProgramFailure of(String program, CommandOutcome outcome) {
        String printed = outcome.printed();
        boolean refusal =
                lastOfServer(printed).isPresent() || printed.contains("no password supplied");
        boolean timeout =
                outcome instanceof CommandOutcome.TimedOut
                        || outcome instanceof CommandOutcome.Interrupted
                        || (!refusal
                                && (printed.contains("timeout expired")
                                        || printed.contains("timed out")));
        return new ProgramFailure(program, reasonOf(outcome), timeout, refusal && !timeout);
    }

    /// Why a program has failed, in one line. Its last line is often only a hint.
    @SuppressWarnings("exports")
    public static String reasonOf(CommandOutcome outcome) {
        return switch (outcome) {
            case CommandOutcome.NotStarted(String why) -> why;
            case CommandOutcome.TimedOut late ->
                    "did not finish within " + late.limit().toSeconds() + " s";
            case CommandOutcome.Interrupted _ -> "it was interrupted";
            case CommandOutcome.Exited _ ->
                    outcome.printed()
                            .lines()
                            .map(line -> ERROR.split(line, -1))
                            .filter(parts -> parts.length > 1)
                            .map(parts -> parts[parts.length - 1])
                            .findFirst()
                            .or(() -> lastOfServer(outcome.printed()))
                            .map(text -> CommandOutcome.printable(text.strip()))
                            .orElseGet(outcome::lastLine);
        };
    }

    /// The message of any exception, without the name of the program.
    public static String reasonOf(Exception failure) {
        return failure instanceof ProgramFailure program
                ? program.reason
                : String.valueOf(failure.getMessage());
    }

    private static Optional<String> lastOfServer(String printed) {
        return OF_SERVER
                .matcher(printed)
                .results()
                .map(found -> found.group(1))
                .reduce((_, later) -> later);
    }

    /// Whether a time limit or an interrupt has ended the program or its connection attempt.
    public boolean isTimeout() {
        return timeout;
    }

    /// Whether a server has refused the login or a statement.
    public boolean isRefusal() {
        return refusal;
    }
}
