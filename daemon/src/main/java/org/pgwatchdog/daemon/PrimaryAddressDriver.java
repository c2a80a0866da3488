package org.pgwatchdog.daemon;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.address.AddressDriver;
import org.pgwatchdog.core.address.AddressState;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.daemon.drift.MonitoredNode;
import org.pgwatchdog.daemon.primary.AddressKeeper;
import org.pgwatchdog.daemon.wiring.VipGuards;
import org.pgwatchdog.daemon.wiring.VipWiring;
import org.pgwatchdog.vip.VipOutcome;
import org.pgwatchdog.vip.VirtualIp;
import org.pgwatchdog.vip.aws.AwsVirtualIp;
import org.pgwatchdog.vip.drift.DriftRules;
import org.pgwatchdog.vip.drift.Stand;

/// Assigns and releases the primary address with the same runner and the same guards as the virtual IP. Thread-safe.
final class PrimaryAddressDriver implements AddressDriver {
    private final WatchdogSettings settings;
    private final HeldLease lease;
    private final EscalationRunner runner;
    private volatile Consumer<Event> results = _ -> {};

    /// @param settings the result of [WatchdogSettings#forPrimaryAddress]
    PrimaryAddressDriver(
            VipWiring wiring, WatchdogSettings settings, Supplier<MonotonicTime> clock) {
        this.settings = settings;
        this.lease = new HeldLease(settings.cluster().lease(), clock);
        // A successor always allows for an address that lingers, so it need not be told of the
        // guards.
        var setup =
                new EscalationRunner.Setup(wiring, VipGuards.ofThisProcess().of(wiring, _ -> {}));
        this.runner =
                new EscalationRunner(
                        setup,
                        Daemon.escalationLimit(settings),
                        event -> results.accept(event),
                        VirtualIp::close,
                        lease,
                        Optional.empty());
    }

    /// Passes the results of assignments and releases to the keeper, and then runs `afterwards`.
    void reportTo(AddressKeeper keeper, Runnable afterwards) {
        results =
                event -> {
                    if (event instanceof Event.EscalationEnded end) {
                        keeper.assigned(end.ticket(), end.succeeded(), end.detail());
                    } else if (event instanceof Event.DeescalationEnded end) {
                        keeper.released(end.ticket(), end.succeeded(), end.detail());
                    }
                    afterwards.run();
                };
    }

    /// Starts the guards. Returns at once.
    void standBy() {
        runner.standBy();
    }

    @Override
    public void renew(MonotonicTime until, long timeline) {
        lease.renew(until, timeline);
        lease.get().ifPresent(runner.vip()::renew);
    }

    @Override
    public void assign(long ticket) {
        runner.up(ticket);
    }

    @Override
    public void release(long ticket, boolean keepConnections) {
        if (keepConnections) {
            runner.vip().keepConnections();
        }
        runner.yieldAddress();
        runner.down(ticket);
    }

    /// A release at AWS only withdraws what this node has set, whereas a script could take the address from its next holder.
    @Override
    public boolean isReleasedLocally() {
        return runner.vip() instanceof AwsVirtualIp
                && !settings.vip().methods().contains(WatchdogSettings.VipMethod.COMMAND)
                && !runner.isHeld();
    }

    /// Removes the address if it is on this host although this node has not assigned it. Blocks.
    ///
    /// @return empty if there was nothing to do
    Optional<VipOutcome> removeStray() {
        return runner.isHeld() ? runner.dropStray() : Optional.empty();
    }

    /// See [EscalationRunner#close].
    boolean close(boolean keepConnections, Duration limit) {
        if (keepConnections) {
            runner.vip().keepConnections();
        }
        return runner.close(limit);
    }

    /// What the monitors of the address need.
    ///
    /// @param current returns the settings in force
    MonitoredNode monitored(AddressKeeper keeper, Supplier<WatchdogSettings> current) {
        return new Monitored(runner, keeper, current);
    }

    private record Monitored(
            EscalationRunner runner, AddressKeeper keeper, Supplier<WatchdogSettings> settings)
            implements MonitoredNode {
        @Override
        public VirtualIp vip() {
            return runner.vip();
        }

        @Override
        public Optional<Stand> stand() {
            return runner.stand();
        }

        @Override
        public boolean surelyLeads() {
            keeper.review();
            return keeper.state() == AddressState.HELD;
        }

        @Override
        public Optional<VipOutcome> repairAddress() {
            return runner.repair();
        }

        @Override
        public DriftRules rules() {
            return MonitoredVip.rulesOf(settings.get());
        }

        @Override
        public Duration lease() {
            return settings.get().cluster().lease().orElseThrow().shortest().length();
        }

        @Override
        public Duration limit() {
            return settings.get().vip().commandTimeout();
        }
    }
}
