package org.pgwatchdog.replication.advice;

/// Why a failover waits.
///
/// @param cause one sentence without a remedy
/// @param backend the server that a [Kind#SILENT_SUCCESSOR] concerns; otherwise negative
public record Obstacle(Kind kind, String cause, int backend) {
    public static final Obstacle NONE = of("");
    public static final Obstacle MAINTENANCE =
            new Obstacle(Kind.MAINTENANCE, "maintenance mode is on", -1);

    /// What ends the wait.
    public enum Kind {
        /// The state of a server must change.
        SERVER_STATE(""),
        /// The cluster must detach a server that may have been promoted.
        SILENT_SUCCESSOR(""),
        /// A server must return, or an operator must accept the loss of commits.
        POSSIBLE_LOSS("to accept the loss, run: pgwatchdog database promote --force"),
        /// An operator must choose between two histories.
        DIVERGED_HISTORIES(
                "to choose the server whose data is kept, run: pgwatchdog database promote --force --to BACKEND"),
        MAINTENANCE("to end it, run: pgwatchdog maintenance off");

        private final String remedy;

        Kind(String remedy) {
            this.remedy = remedy;
        }

        /// The advice for an operator; empty if the wait can end by itself only.
        public String remedy() {
            return remedy;
        }
    }

    public static Obstacle of(String cause) {
        return new Obstacle(Kind.SERVER_STATE, cause, -1);
    }

    public static Obstacle possibleLoss(String cause) {
        return new Obstacle(Kind.POSSIBLE_LOSS, cause, -1);
    }

    public static Obstacle divergedHistories(String cause) {
        return new Obstacle(Kind.DIVERGED_HISTORIES, cause, -1);
    }

    public static Obstacle silentSuccessor(int backend) {
        return new Obstacle(
                Kind.SILENT_SUCCESSOR,
                "backend " + backend + " does not answer, and may have been promoted",
                backend);
    }

    /// The only server that could be promoted is at a site that is not active, or on a host that is still joining.
    public static Obstacle onlyWithoutVote(int backend) {
        return of(
                "backend "
                        + backend
                        + " cannot be promoted: its host is not a voting member at the active site, and no standby answers there; if none"
                        + " will, restore a backup, or stop pgwatchdog on the voting members and run pgwatchdog force-quorum on the host of backend "
                        + backend);
    }

    public static Obstacle silentPrimary(int backend) {
        return possibleLoss(
                "backend " + backend + " does not answer, and may have been the last primary");
    }

    /// The cause with its remedy.
    public String text() {
        return kind.remedy.isEmpty() ? cause : cause + "; " + kind.remedy;
    }

    /// The text for a failover that has not begun, in which there is no loss to accept yet.
    public String prediction() {
        return kind == Kind.POSSIBLE_LOSS ? cause : text();
    }
}
