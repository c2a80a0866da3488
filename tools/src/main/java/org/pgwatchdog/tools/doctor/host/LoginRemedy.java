package org.pgwatchdog.tools.doctor.host;

import org.pgwatchdog.replication.login.LoginProblem;

/// Chooses the remedy for a failed login.
final class LoginRemedy {
    /// The remedy if the server has not answered.
    static final String UNREACHED =
            "check that the server is running and reachable; pgwatchdog status and the server log show its state";

    private LoginRemedy() {}

    /// @param ofAuthentication the remedy if the server has rejected the user or the password
    static String of(LoginProblem problem, String ofAuthentication) {
        return switch (problem) {
            case TIMEOUT, UNREACHED -> UNREACHED;
            case NOT_READY -> "wait until the server has started, and run this again";
            case TOO_MANY_CONNECTIONS -> "end some sessions, or raise the limit on connections";
            case DISK_FULL ->
                    "free some space on the full file system; df -h and df -i show which one it is";
            case SERVER_ERROR ->
                    "see the server log, and check that the server's file systems are writable and have free space";
            case LOCAL_FILE ->
                    "check the permissions of the file, and that this host's file systems are writable and have free space";
            case NO_CONNECT_PRIVILEGE -> "grant the role CONNECT on that database";
            case NO_DATABASE ->
                    "create that database on the primary and allow connections to it, or correct the parameter that names it";
            case REJECTED -> ofAuthentication;
            case NOT_REPRODUCED -> "see the server log, and run this again";
        };
    }
}
