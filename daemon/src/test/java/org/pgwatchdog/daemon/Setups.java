package org.pgwatchdog.daemon;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.command.CommandRunner;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.daemon.wiring.RunningGuards;
import org.pgwatchdog.daemon.wiring.VipWiring;
import org.pgwatchdog.vip.EscalationCommand;
import org.pgwatchdog.vip.EscalationSequence;
import org.pgwatchdog.vip.VirtualIp;

/// What an [EscalationRunner] works with in tests: a virtual IP without escalation commands.
final class Setups {
    private Setups() {}

    static EscalationRunner.Setup of(VirtualIp vip, RunningGuards.Starter... guards) {
        var none = new EscalationCommand("none", "", new CommandRunner());
        var sequence =
                new EscalationSequence(none, none, vip, Optional.empty(), Duration.ofSeconds(1));
        return new EscalationRunner.Setup(
                new VipWiring(sequence, "test", List.of()), new RunningGuards(List.of(guards)));
    }

    /// A permission that never ends, as without leases.
    static HeldLease unlimitedLease() {
        return new HeldLease(Optional.empty(), () -> MonotonicTime.ZERO);
    }
}
