package org.pgwatchdog.core.legacy;

import java.util.List;
import java.util.Optional;
import org.pgwatchdog.core.StepwiseCore;
import org.pgwatchdog.core.legacy.LegacySnapshot.MemberView;
import org.pgwatchdog.core.legacy.message.WallTime;
import org.pgwatchdog.core.model.MonotonicTime;

/// The core of one node among watchdogs of Pgpool-II 3.2 to 3.4 (protocol v3). Deterministic; not thread-safe; does no
/// I/O. The first event must be `Started`, when the listeners are up.
///
/// On the wire it behaves as a native node. Where native nodes are unsafe it is stricter, as listed in
/// docs/development/deviations.md.
public final class LegacyWatchdog implements StepwiseCore<LegacyEvent, LegacyEffect> {
    private final LegacyNode node;
    private final LegacyMachine machine;

    /// A node that has not started yet.
    ///
    /// @param origin the monotonic time at which `wallAtOrigin` was read, not later than the first step
    /// @param wallAtOrigin the wall clock time, on which this node's start times are based
    public LegacyWatchdog(LegacyConfig config, MonotonicTime origin, WallTime wallAtOrigin) {
        this(config, origin, wallAtOrigin, LegacyRules.STANDARD);
    }

    /// A node with other rules, for the simulator, which breaks them one by one.
    ///
    /// @param origin the monotonic time at which `wallAtOrigin` was read, not later than the first step
    public LegacyWatchdog(
            LegacyConfig config, MonotonicTime origin, WallTime wallAtOrigin, LegacyRules rules) {
        node = new LegacyNode(config, origin, wallAtOrigin, rules);
        machine = new LegacyMachine(node);
    }

    @Override
    public List<LegacyEffect> step(MonotonicTime now, LegacyEvent event) {
        node.advance(now);
        machine.handle(event);
        return node.out().take();
    }

    @Override
    public MonotonicTime deadline() {
        return machine.deadline();
    }

    /// What this node knows at `now`.
    public LegacySnapshot snapshot(MonotonicTime now) {
        Members members = node.members();
        Member self = members.self();
        Optional<Member> master = self.isMaster() ? Optional.of(self) : members.master();
        Optional<MonotonicTime> lease =
                machine.state()
                        .filter(ActiveState.class::isInstance)
                        .map(state -> ((ActiveState) state).leaseEnds());
        return new LegacySnapshot(
                node.phase(),
                machine.state().map(LegacyState::why).orElse("not started"),
                master.map(Member::id),
                node.vip().phase(),
                lease,
                self.lockHolder(),
                self.interlocking(),
                machine.isRecovering(),
                members.all().stream().map(member -> view(member, now)).toList());
    }

    private MemberView view(Member member, MonotonicTime now) {
        return new MemberView(
                member.id(),
                member.record(node.config().delegateIp()),
                member.configured(),
                member.absence(),
                member.heard().map(now::since));
    }
}
