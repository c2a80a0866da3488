package org.pgwatchdog.awsstandin.control;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.pgwatchdog.awsstandin.fault.FaultEffect;
import org.pgwatchdog.awsstandin.fault.FaultMatch;
import org.pgwatchdog.awsstandin.fault.Faults;
import org.pgwatchdog.awsstandin.forward.TcpForwarder;

/// Disconnects instances from the network: their API calls hang, and packets to them are dropped. Thread-safe.
public final class Isolation {
    private final Faults faults;
    private final TcpForwarder forwarder;
    private final Map<String, List<String>> faultIdsByInstance = new ConcurrentHashMap<>();

    public Isolation(Faults faults, TcpForwarder forwarder) {
        this.faults = faults;
        this.forwarder = forwarder;
    }

    public void begin(String instanceId) {
        forwarder.isolate(instanceId);
        faultIdsByInstance.computeIfAbsent(instanceId, this::addFaults);
    }

    public void end(String instanceId) {
        forwarder.rejoin(instanceId);
        List<String> ids = faultIdsByInstance.remove(instanceId);
        if (ids != null) {
            ids.forEach(faults::remove);
        }
    }

    private List<String> addFaults(String instanceId) {
        return Stream.of("ec2:*", "route53:*", "s3:*", "sts:*")
                .map(action -> FaultMatch.action(action).by(instanceId))
                .map(match -> faults.add(match, new FaultEffect.Hang()))
                .toList();
    }
}
