package org.pgwatchdog.tools.doctor.check;

import java.time.Duration;

/// How the checks of `pgwatchdog doctor` share its time.
public final class CheckLimits {
    /// Time limit of the whole program, below the 10 s that operators are promised. Checks that have not finished by
    /// then are reported.
    public static final Duration PROGRAM_MAX = Duration.ofMillis(9300);

    /// Minimum time for the checks, even if the start of the program took long.
    public static final Duration RUN_MIN = Duration.ofSeconds(5);

    /// The last hundredths of the run, in which no request to AWS may run, so that the results can still be reported.
    public static final int ANSWER_RESERVE = 8;

    /// Time limit of a request to AWS, in hundredths of the run: 4 s. It ends earlier if the run does.
    public static final int AWS_CALL = 45;

    /// Time limit of the first request to a service, in hundredths of the run: 5.6 s. It includes the name look-up, the
    /// connection, the credentials, and loading the SDK's classes.
    public static final int AWS_FIRST_CALL = 60;

    /// The hundredths of the run after which the first answer of EC2 counts as late: 3.5 s. Missing answers then prove
    /// nothing about the configuration.
    public static final int AWS_SLOW = 38;

    /// Time limit for determining the location of this node, in hundredths of the run: 2 s for a dozen reads of
    /// milliseconds each.
    public static final int METADATA = 22;

    /// Time limit for the status of the daemon, in hundredths of the run: 5.6 s. The checks that need it use the rest.
    public static final int DAEMON_STATUS = 60;

    /// The hundredths of the remaining time after which the comparison with the primary reads no further database.
    public static final int COMPARISON = 60;

    /// Time limit for the queries of a check to the local PostgreSQL server, in hundredths of the remaining time.
    public static final int QUERIES = 90;

    /// The time after which an unanswered connection attempt counts as filtered.
    public static final Duration CONNECT_MAX = Duration.ofSeconds(3);

    private CheckLimits() {}

    /// A part of the run in hundredths.
    public static Duration share(Duration run, int hundredths) {
        return run.multipliedBy(hundredths).dividedBy(100);
    }
}
