package org.pgwatchdog.bridge.health;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.pgwatchdog.bridge.engine.BackendRole;

/// A backend observation: the role, WAL position and replication state that one backend reported when it was queried.
///
/// @param id the backend's number
/// @param role [BackendRole#UNKNOWN] also if the login failed
/// @param serverVersion as the server numbers itself: 150004; 0 if unknown
/// @param walPosition the write position of a primary, or the replay position of a standby, in bytes
/// @param followers the standbys of a primary
/// @param receiver the receiver of a standby, if it has one
/// @param received what a standby has received of the write-ahead log, replayed or not, in bytes; the write position of a
/// primary
/// @param timeline the timeline of a primary, or that on which a standby receives or has received; empty if unknown
/// @param problem why something is missing, for operators; if the role is known: why another user than `sr_check_user`
/// had to be used. Empty if there was no problem
public record BackendSighting(
        int id,
        BackendRole role,
        int serverVersion,
        OptionalLong walPosition,
        OptionalLong received,
        List<Follower> followers,
        Optional<WalReceiver> receiver,
        OptionalLong timeline,
        Optional<ProbeOutcome.Failed> problem) {
    /// A receiver that the primary refuses is started again and again.
    private static final String NOT_YET_RECEIVING = "starting";

    /// PostgreSQL 9.6 and later have `pg_stat_wal_receiver`.
    private static final int SHOWS_RECEIVERS = 90_600;

    public BackendSighting {
        followers = List.copyOf(followers);
    }

    /// A sighting of a backend whose timeline is not known.
    public BackendSighting(
            int id,
            BackendRole role,
            int serverVersion,
            OptionalLong walPosition,
            OptionalLong received,
            List<Follower> followers,
            Optional<WalReceiver> receiver,
            Optional<ProbeOutcome.Failed> problem) {
        this(
                id,
                role,
                serverVersion,
                walPosition,
                received,
                followers,
                receiver,
                OptionalLong.empty(),
                problem);
    }

    /// A sighting of a standby that has replayed all it has received.
    public BackendSighting(
            int id,
            BackendRole role,
            int serverVersion,
            OptionalLong walPosition,
            List<Follower> followers,
            Optional<WalReceiver> receiver,
            Optional<ProbeOutcome.Failed> problem) {
        this(id, role, serverVersion, walPosition, walPosition, followers, receiver, problem);
    }

    static BackendSighting failed(int id, ProbeOutcome.Failed problem) {
        return new BackendSighting(
                id,
                BackendRole.UNKNOWN,
                0,
                OptionalLong.empty(),
                List.of(),
                Optional.empty(),
                Optional.of(problem));
    }

    BackendSighting with(ProbeOutcome.Failed why) {
        return new BackendSighting(
                id,
                role,
                serverVersion,
                walPosition,
                received,
                followers,
                receiver,
                timeline,
                Optional.of(why));
    }

    /// Whether this standby lacks what the primary has written, and no receiver is fetching it.
    ///
    /// @param all what all backends reported at the same time
    public boolean isLate(Collection<BackendSighting> all) {
        return role == BackendRole.STANDBY
                && serverVersion >= SHOWS_RECEIVERS
                && receiver.filter(from -> !NOT_YET_RECEIVING.equals(from.status())).isEmpty()
                && walPosition.isPresent()
                && all.stream()
                        .filter(one -> one.role() == BackendRole.PRIMARY)
                        .flatMapToLong(one -> one.walPosition().stream())
                        .anyMatch(written -> written > walPosition.getAsLong());
    }

    /// The same as the result of a probe.
    public ProbeOutcome outcome() {
        return problem.filter(_ -> role == BackendRole.UNKNOWN)
                .<ProbeOutcome>map(failed -> failed)
                .orElseGet(() -> new ProbeOutcome.Answered(role));
    }
}
