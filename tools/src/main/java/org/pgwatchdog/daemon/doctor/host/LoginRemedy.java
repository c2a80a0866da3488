package org.pgwatchdog.daemon.doctor.host;

import java.util.stream.Stream;

/// Chooses the remedy for a failed login by its error message. `psql` reports no SQLSTATE for a login, so an unknown or
/// translated message gets general advice.
final class LoginRemedy {
    /// The remedy if the server has not answered.
    static final String UNREACHED =
            "check that the server is running and reachable; pgwatchdog status and the server log show its state";

    private LoginRemedy() {}

    /// @param ofAuthentication the remedy if the server has rejected the user, the password or the database
    static String of(String error, String ofAuthentication) {
        if (has(error, "No space left", "quota exceeded")) {
            return "free some space on the full file system; df -h and df -i show which one it is";
        }
        if (has(error, "Read-only file system", "Input/output error")) {
            return "repair the file system, and mount it for writing";
        }
        if (has(
                error,
                "too many clients",
                "too many connections",
                "connection slots",
                "max_wal_senders")) {
            return "end some sessions, or raise the limit on connections";
        }
        if (has(error, "the database system is")) {
            return "wait until the server has started, and run this again";
        }
        if (has(error, "permission denied for database")) {
            return "grant the role CONNECT on that database";
        }
        if (has(
                error,
                "pg_hba.conf",
                "authentication",
                "password",
                "does not exist",
                "not permitted to log in")) {
            return ofAuthentication;
        }
        return UNREACHED;
    }

    private static boolean has(String error, String... phrases) {
        return Stream.of(phrases).anyMatch(error::contains);
    }
}
