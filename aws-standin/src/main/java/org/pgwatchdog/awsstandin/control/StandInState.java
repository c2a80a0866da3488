package org.pgwatchdog.awsstandin.control;

import java.util.function.Consumer;
import org.pgwatchdog.awsstandin.api.CallLog;
import org.pgwatchdog.awsstandin.fault.Denials;
import org.pgwatchdog.awsstandin.fault.Faults;
import org.pgwatchdog.awsstandin.fault.Throttles;
import org.pgwatchdog.awsstandin.fault.Timings;
import org.pgwatchdog.awsstandin.imds.MetadataService;
import org.pgwatchdog.awsstandin.sign.KeyRing;
import org.pgwatchdog.awsstandin.world.InstanceRules;
import org.pgwatchdog.awsstandin.world.InstanceState;
import org.pgwatchdog.awsstandin.world.World;
import org.pgwatchdog.awsstandin.world.WorldStore;

/// The parts of a running stand-in that a test can read and change, either in Java or through the [ControlService].
public record StandInState(
        WorldStore store,
        CallLog log,
        KeyRing keys,
        MetadataService metadata,
        Faults faults,
        Denials denials,
        Throttles throttles,
        Timings timings,
        Listeners listeners,
        Isolation isolation) {

    public World world() {
        return store.current();
    }

    /// Changes the world without an API call, so that the log does not show the change.
    public void change(Consumer<World> rules) {
        store.write(
                timings.instant(),
                world -> {
                    rules.accept(world);
                    return true;
                });
    }

    public void instance(String instanceId, InstanceState state) {
        change(world -> InstanceRules.put(world, instanceId, state));
    }
}
