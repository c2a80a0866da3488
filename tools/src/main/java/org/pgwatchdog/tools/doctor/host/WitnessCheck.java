package org.pgwatchdog.tools.doctor.host;

import static org.pgwatchdog.tools.doctor.check.CheckFinding.ok;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.warn;

import java.io.IOException;
import java.time.Duration;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.conf.WitnessSettings;
import org.pgwatchdog.core.model.WitnessRecord;
import org.pgwatchdog.daemon.witness.WitnessStore;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.login.LoginProblem;
import org.pgwatchdog.tools.doctor.check.Check;
import org.pgwatchdog.tools.doctor.check.CheckFinding;

/// `witness-store`: it writes only when the condition holds, answers in time, and both nodes use it. The writes go to a place of
/// their own beside the record.
record WitnessCheck(WatchdogSettings settings) {
    static Check of(WatchdogSettings settings) {
        return Check.when(
                settings.cluster().membership().witnessStore(),
                "witness_store is empty",
                "witness-store",
                _ -> new WitnessCheck(settings).look().alone());
    }

    CheckFinding look() {
        WitnessSettings place = WitnessSettings.of(settings).orElseThrow();
        try (WitnessStore store = WitnessStore.of(place, settings, "doctor")) {
            var _ = store.read();
            long start = System.nanoTime();
            WitnessRecord record = store.read().record();
            return judge(place, record, Duration.ofNanos(System.nanoTime() - start));
        } catch (IOException failure) {
            return CheckFinding.from(
                            FindingKind.WITNESS_UNUSABLE.onHost(
                                    place + ": " + WitnessStore.why(failure), remedy(place)))
                    .undecidedIf(LoginProblem.isTimeout(failure));
        }
    }

    private CheckFinding judge(WitnessSettings place, WitnessRecord record, Duration took) {
        String works =
                place + " supports conditional writes, and answers in " + took.toMillis() + " ms";
        Duration beacon = settings.cluster().lease().orElseThrow().shortest().beaconInterval();
        if (took.compareTo(beacon) > 0) {
            return warn(
                    works + "; a lease needs an answer every " + beacon.toMillis() + " ms",
                    "use a store with lower latency, or increase leader_deadtime");
        }
        if (record.enrolled().size() < 2) {
            return warn(
                    works
                            + ", but does not count as a vote until both nodes have written to it; nodes"
                            + " that have written so far: "
                            + record.enrolled(),
                    "start pgwatchdog on both hosts, with the same witness_store");
        }
        return ok(works);
    }

    private static String remedy(WitnessSettings place) {
        return switch (place) {
            case WitnessSettings.Directory _ ->
                    "mount it on both hosts, and let the service's user write to it";
            case WitnessSettings.Bucket _ ->
                    "create the bucket in the region of the nodes; pgwatchdog iam-policy prints the required permissions";
        };
    }
}
