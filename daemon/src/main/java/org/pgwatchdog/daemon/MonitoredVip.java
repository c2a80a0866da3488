package org.pgwatchdog.daemon;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.pgwatchdog.bridge.conf.AwsSettings;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.event.NetworkCondition;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.daemon.drift.MonitoredNode;
import org.pgwatchdog.daemon.loop.CoreAnswers;
import org.pgwatchdog.vip.VipOutcome;
import org.pgwatchdog.vip.VirtualIp;
import org.pgwatchdog.vip.drift.DriftRules;
import org.pgwatchdog.vip.drift.Stand;

/// What the monitors of the virtual IP need from this node.
///
/// @param settings returns the settings in force
record MonitoredVip(
        EscalationRunner escalation,
        ProtocolStack stack,
        Supplier<WatchdogSettings> settings,
        Runnable readinessListener)
        implements MonitoredNode {
    @Override
    public VirtualIp vip() {
        return escalation.vip();
    }

    @Override
    public Optional<Stand> stand() {
        return escalation.stand();
    }

    @Override
    public boolean surelyLeads() {
        return CoreAnswers.await(stack.snapshot()).filter(MonitoredVip::leads).isPresent();
    }

    private static boolean leads(ClusterSnapshot cluster) {
        return cluster.localNode().state() == WatchdogState.LEADER
                && cluster.quorum().permitsEscalation()
                && cluster.vip() == ClusterSnapshot.VipPhase.ESCALATED
                && !cluster.paused();
    }

    /// Repairs the address. If that fails, the core is told that the address is missing; it tries again and finally
    /// hands leadership over.
    @Override
    public Optional<VipOutcome> repairAddress() {
        Optional<VipOutcome> outcome = escalation.repair();
        if (outcome.filter(ended -> !ended.succeeded()).isPresent()) {
            stack.offer(new Event.NetworkReported(NetworkCondition.USABLE, false, false));
        }
        return outcome;
    }

    @Override
    public void readinessChanged() {
        readinessListener.run();
    }

    @Override
    public DriftRules rules() {
        return rulesOf(settings.get());
    }

    static DriftRules rulesOf(WatchdogSettings now) {
        return new DriftRules(
                now.vip().checkInterval(),
                now.aws().route53().ttl(),
                now.aws().onApiError() == AwsSettings.OnApiError.FAIL);
    }

    @Override
    public Duration lease() {
        WatchdogSettings now = settings.get();
        return now.cluster()
                .lease()
                .map(times -> times.shortest().length())
                .orElse(now.vip().lease());
    }

    @Override
    public Duration limit() {
        return settings.get().vip().commandTimeout();
    }
}
