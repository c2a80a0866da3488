package org.pgwatchdog.replication;

/// One result of a [PrimaryComparison].
///
/// @param text what differs between this host and the primary
/// @param remedy what the operator should do
public record Difference(Severity severity, String text, String remedy) {
    /// The end of the text of a comparison that has run out of time.
    static final String OUT_OF_TIME = "(the time limit was reached)";

    /// What a difference means for the standby on this host.
    public enum Severity {
        /// The base backup would fail, or the standby would not start or not accept connections.
        ERROR,
        /// The standby works, but clients can notice the difference, for example after a failover.
        WARNING,
        /// Something could not be compared.
        NOT_COMPARED
    }

    /// The text becomes one line, because it can quote the primary's catalogs and error messages.
    public Difference {
        text = text.replaceAll("\\p{Cntrl}+ *", " ");
    }

    /// Whether something was not compared only because a time limit was reached.
    public boolean isTimeout() {
        return severity == Severity.NOT_COMPARED && text.endsWith(OUT_OF_TIME);
    }

    /// The parameter or file that differs. The text of such a difference begins with its name.
    String subject() {
        return text.replaceFirst(" .*", "");
    }

    static Difference of(boolean isError, String text, String remedy) {
        return new Difference(isError ? Severity.ERROR : Severity.WARNING, text, remedy);
    }

    static Difference error(String text, String remedy) {
        return of(true, text, remedy);
    }

    static Difference warning(String text, String remedy) {
        return of(false, text, remedy);
    }

    static Difference notCompared(String text, String remedy) {
        return new Difference(Severity.NOT_COMPARED, text, remedy);
    }
}
