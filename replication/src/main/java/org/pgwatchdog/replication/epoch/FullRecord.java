package org.pgwatchdog.replication.epoch;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Rollback;
import org.pgwatchdog.replication.rules.WalBound;

/// One version of the cluster record, with the fields that format 3 adds. The `base` is true by itself, so nodes of earlier releases
/// can work with it.
///
/// @param members [Members#NONE] unless the cluster stores its members
/// @param laterFields the fields of later releases, which every write preserves
public record FullRecord(
        ClusterRecord base,
        Promotions promotions,
        Members members,
        Map<String, String> laterFields) {
    public static final FullRecord NONE = of(ClusterRecord.NONE);
    public static final FullRecord UNKNOWN = of(ClusterRecord.UNKNOWN);

    public FullRecord {
        laterFields = Collections.unmodifiableMap(new TreeMap<>(laterFields));
    }

    /// A record without the fields of format 3.
    public static FullRecord of(ClusterRecord base) {
        return new FullRecord(base, Promotions.NONE, Members.NONE, Map.of());
    }

    /// This version with another base and other promotions.
    public FullRecord with(ClusterRecord otherBase, Promotions other) {
        return new FullRecord(otherBase, other, members, laterFields);
    }

    /// Returns the next version, with other members.
    public FullRecord withMembers(Members other) {
        return new FullRecord(nextBase(), promotions, other, laterFields);
    }

    /// Whether acknowledged commits may depend on the server of this member.
    public boolean reliesOn(int id) {
        return base.primary() == id || base.standbys().contains(id) || base.replaced().contains(id);
    }

    /// Whether that version gives no new role to a host that is leaving or has left. Its writer may not know of the change yet.
    public boolean admits(FullRecord next) {
        if (!members.isStored()) {
            return true;
        }
        int primary = next.base.primary();
        boolean keepsPrimary =
                primary == base.primary() && next.epoch().number() == epoch().number();
        return (keepsPrimary || (admitsAsPrimary(primary) && respectsSites(next)))
                && next.base.standbys().stream().allMatch(id -> mayHaveRoleBeside(id, primary));
    }

    /// Whether the next version may choose this backend. The primary never moves back during the same site switchover.
    public boolean admitsAsPrimary(int id) {
        boolean movesBack =
                members.is(id, Member.Stage.YIELDING)
                        && !members.is(base.primary(), Member.Stage.YIELDING);
        return !members.isStored()
                || (mayHaveRoleBeside(id, id)
                        && !movesBack
                        && !members.is(id, Member.Stage.REMOTE));
    }

    private boolean mayHaveRoleBeside(int id, int primary) {
        return reliesOn(id) || members.votersBeside(primary).contains(id);
    }

    /// The primary moves to another site only by a choice that is verified later.
    private boolean respectsSites(FullRecord next) {
        int primary = next.base.primary();
        return members.yieldingSite().isEmpty()
                || members.is(primary, Member.Stage.YIELDING)
                || next.epoch().awaitsVerificationOf(primary);
    }

    /// Whether a majority at this site may end the site switchover in its own favor, if this is the latest version that it has. This is
    /// never true for both sites (docs/development/adr/0016-sites.md).
    public boolean maySettleAt(String site) {
        return members.yieldingSite().isPresent()
                && members.siteOf(base.primary()).equals(site)
                && (members.is(base.primary(), Member.Stage.YIELDING)
                        || !epoch().awaitsVerificationOf(base.primary()));
    }

    public Epoch epoch() {
        return promotions.epoch();
    }

    public boolean needsFormat3() {
        return epoch().isStored() || members.isStored() || !laterFields.isEmpty();
    }

    /// Returns the version with this base. Only an operator's decision removes the bound.
    public FullRecord followedBy(ClusterRecord next) {
        if (next.bound().equals(WalBound.NONE) && !base.bound().equals(WalBound.NONE)) {
            return accepting(next);
        }
        return next.equals(base) ? this : with(next, promotions.after(base, next));
    }

    /// Returns the version with this base, whose primary an operator has chosen.
    public FullRecord accepting(ClusterRecord next) {
        return with(next, promotions.accepting(next));
    }

    /// Returns the next version with the same contents.
    public FullRecord renewed() {
        return with(nextBase(), promotions);
    }

    /// Whether this primary continues the recorded history on a timeline that no failover has begun, as after a promotion by hand.
    ///
    /// @param names the `application_name` of each backend
    public boolean mayAdopt(Report server, Map<Integer, String> names) {
        String systemId = base.bound().systemId();
        return (server.is(Report.State.PRIMARY) || server.is(Report.State.UNKNOWN))
                && (systemId.isEmpty() || systemId.equals(server.systemId()))
                && !base.replaced().contains(server.backend())
                && !base.forked().contains(server.backend())
                && !promotions.hasDiscarded(server)
                && Rollback.mayBeLaterPrimary(base, server, names);
    }

    /// The highest timeline that a server other than this one may have used. The recorded primary may have begun one more if it was
    /// promoted again, as after a power failure. Without epochs, only the bound rules that out, because a promotion resets its common LSN.
    /// The verified timeline counts for its own primary too, which may have been set back since.
    public long highestTimelineBesides(int backend) {
        boolean unverified =
                epoch().isStored()
                        ? epoch().awaitsVerificationOf(base.primary())
                        : base.isInUse() && base.bound().common() == 0;
        long highest = Math.max(base.highestTimelineBesides(backend), epoch().start().timeline());
        return unverified && backend != base.primary()
                ? Math.max(highest, base.timeline() + 1)
                : highest;
    }

    /// Returns the version that names this primary. The bound remains, so that no server loses commits that it lacks.
    public FullRecord adopting(Report server) {
        return followedBy(base.writtenBy(server.backend(), server.timeline(), Set.of()));
    }

    /// Returns the second phase of a promotion; this version unless the report verifies it.
    ///
    /// @param server a report that is newer than this version
    public FullRecord verifiedBy(Report server) {
        return next(promotions.with(epoch().verifiedBy(server)));
    }

    /// Returns the version to store before this standby fetches WAL from another standby. It confirms none of that WAL, which must not
    /// keep it from being rewound later. The required position already covers all that it has confirmed.
    ///
    /// If the source is the chosen server, its promotion may still be under way, and that standby would confirm its first commits.
    public FullRecord beforeCatchUpOf(Report standby, int source) {
        WalPosition end = WalEnd.of(standby);
        Map<Integer, Long> confirmers = new TreeMap<>(promotions.confirmers());
        if (end.timeline() == epoch().required().timeline()
                && end.offset() <= epoch().required().offset()) {
            confirmers.remove(standby.backend(), end.timeline());
        }
        Set<Integer> redirected = new TreeSet<>(promotions.redirected());
        if (epoch().isStored()
                && (standby.backend() == base.primary()
                        || base.replaced().contains(standby.backend()))) {
            redirected.add(standby.backend());
        }
        Epoch epoch = epoch().awaitsVerificationOf(source) ? epoch().withStandby() : epoch();
        return next(new Promotions(epoch, promotions.superseded(), confirmers, redirected));
    }

    /// Returns the version that has epochs if all members support them, and none otherwise. They do not begin during a failover.
    public FullRecord withEpochs(boolean supported) {
        if (!supported) {
            return next(Promotions.NONE);
        }
        return epoch().isStored() || !base.isInUse() || !base.replaced().isEmpty()
                ? this
                : next(Promotions.beginningWith(nextBase()));
    }

    private FullRecord next(Promotions other) {
        return other.equals(promotions) ? this : with(nextBase(), other);
    }

    private ClusterRecord nextBase() {
        return new ClusterRecord(
                base.version() + 1,
                base.primary(),
                base.timeline(),
                base.standbys(),
                base.replaced(),
                base.detached(),
                base.confirmations(),
                base.bound(),
                base.forked());
    }
}
