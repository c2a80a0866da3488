package org.pgwatchdog.replication.rules;

import java.util.List;
import java.util.Objects;
import org.pgwatchdog.database.WalPosition;

/// The instance status of one PostgreSQL server at one moment.
///
/// @param backend the server's number in pgpool.conf
/// @param systemId the system identifier, which a primary shares with its standbys; empty if unknown
/// @param position the LSN up to which the server has written or received WAL; if it does not respond, the end of its
///     WAL files. Zero if unknown
/// @param server what the server reports over SQL; [Server#UNKNOWN] if it does not respond
/// @param trouble the problem that keeps the server from serving clients; [Trouble#NONE] if there is none
/// @param details further facts that a failover needs
public record Report(
        int backend,
        State state,
        String systemId,
        WalPosition position,
        Server server,
        Trouble trouble,
        Details details) {
    /// The position of a database of which nothing is known.
    public static final WalPosition NOWHERE = new WalPosition(0, 0);

    /// A node of an earlier release sends no details.
    public Report {
        details = Objects.requireNonNullElse(details, Details.NONE);
    }

    /// A report without details.
    public Report(
            int backend,
            State state,
            String systemId,
            WalPosition position,
            Server server,
            Trouble trouble) {
        this(backend, state, systemId, position, server, trouble, Details.NONE);
    }

    /// What a database is doing.
    public enum State {
        /// It answers as a primary.
        PRIMARY,
        /// It answers as a standby.
        STANDBY,
        /// It has been told to be a primary, and is none yet.
        PROMOTING,
        /// It runs as a standby, and does not answer yet.
        STARTING,
        /// It was shut down cleanly.
        STOPPED,
        /// It has ended without a shutdown, and would start as a primary.
        CRASHED_PRIMARY,
        /// It has ended without a shutdown, and will start as a standby.
        CRASHED_STANDBY,
        /// Its data directory has no files.
        EMPTY,
        /// Its files are being rewound or copied.
        REPAIRING,
        /// `setup` has ordered that a copy of the primary takes its place.
        AWAITS_COPY,
        /// A rewind has left it unusable.
        DAMAGED,
        /// Nothing answers.
        UNKNOWN
    }

    /// What a running server tells.
    ///
    /// @param version such as 15
    /// @param replayed how far a standby has replayed its WAL
    /// @param synchronousNames `synchronous_standby_names`
    /// @param slots its physical replication slots
    public record Server(
            int version,
            long replayed,
            Receiver receiver,
            String synchronousNames,
            List<Slot> slots) {
        public static final Server UNKNOWN = new Server(0, 0, Receiver.NONE, "", List.of());

        public Server {
            slots = List.copyOf(slots);
        }
    }

    /// Where a standby receives from.
    ///
    /// @param source a backend, [#NOBODY] or [#STRANGER]
    /// @param slot `primary_slot_name`
    /// @param managed whether its settings are those that pgwatchdog would write
    public record Receiver(int source, Activity activity, String slot, boolean managed) {
        /// `primary_conninfo` is empty.
        public static final int NOBODY = -1;

        /// It names none of the backends as pgpool.conf does.
        public static final int STRANGER = -2;

        public static final Receiver NONE = new Receiver(NOBODY, Activity.ABSENT, "", false);

        public boolean streams() {
            return activity == Activity.STREAMING;
        }

        /// Whether the standby's position stays what it is.
        public boolean isCutOff() {
            return source == NOBODY && activity == Activity.ABSENT;
        }
    }

    /// What a standby's receiver is doing.
    public enum Activity {
        STREAMING,
        /// It connects, exits or waits for an upstream server that has less WAL; or the standby is still reading WAL files that an earlier one wrote.
        BUSY,
        ABSENT
    }

    /// A physical replication slot.
    ///
    /// @param keptBytes how much WAL the server retains for it
    /// @param lost whether PostgreSQL has invalidated it (`max_slot_wal_keep_size`)
    public record Slot(String name, boolean active, long keptBytes, boolean lost) {}

    /// A database of which only the state is known.
    public static Report of(int backend, State state) {
        return new Report(backend, state, "", NOWHERE, Server.UNKNOWN, Trouble.NONE);
    }

    /// A database of which nothing is known.
    public static Report unknown(int backend) {
        return of(backend, State.UNKNOWN);
    }

    public Report with(State other) {
        return new Report(backend, other, systemId, position, server, trouble, details);
    }

    public Report with(Trouble other) {
        return new Report(backend, state, systemId, position, server, other, details);
    }

    public Report with(Details other) {
        return new Report(backend, state, systemId, position, server, trouble, other);
    }

    public boolean has(Details.Flag flag) {
        return details.flags().contains(flag);
    }

    /// This report of a primary, with the end of WAL that a later report of the same server shows on the same timeline.
    public Report advancedTo(Report later) {
        return later.backend == backend && later.timeline() == timeline() && later.hasAllOf(this)
                ? new Report(backend, state, systemId, later.position, server, trouble, details)
                : this;
    }

    /// Whether this standby lags on purpose and is never promoted. Such a server is kept detached, because Pgpool-II logs in to
    /// every attached backend, and a delayed one lacks new roles and databases.
    public boolean isDelayedStandby() {
        return has(Details.Flag.DELAYED) && has(Details.Flag.NEVER_PROMOTED);
    }

    /// Whether this standby is healthy without being attached, because no Pgpool-II may use it.
    public boolean staysDetached() {
        return isDelayedStandby() || has(Details.Flag.REMOTE);
    }

    /// Whether it has all WAL of that server, so that the other one can follow it without a rewind.
    public boolean hasAllOf(Report other) {
        return Lineage.of(this).contains(Lineage.of(other));
    }

    /// This report, for a standby whose `primary_conninfo` is empty.
    public Report withoutSource(Activity activity) {
        return with(new Receiver(Receiver.NOBODY, activity, "", false));
    }

    Report with(Receiver receiver) {
        Server changed =
                new Server(
                        server.version(),
                        server.replayed(),
                        receiver,
                        server.synchronousNames(),
                        server.slots());
        return new Report(backend, state, systemId, position, changed, trouble, details);
    }

    public boolean is(State some) {
        return state == some;
    }

    /// Whether it answers, as a primary or as a standby.
    public boolean answers() {
        return state == State.PRIMARY || state == State.STANDBY;
    }

    public long timeline() {
        return position.timeline();
    }

    public Receiver receiver() {
        return server.receiver();
    }

    /// Whether this standby receives from that backend now.
    public boolean streamsFrom(int source) {
        return state == State.STANDBY && receiver().source() == source && receiver().streams();
    }

    /// How many bytes of that primary's WAL it has not replayed.
    public long lagBehind(Report primary) {
        return Math.max(0, primary.position().offset() - server.replayed());
    }
}
