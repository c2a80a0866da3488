package org.pgwatchdog.simulator.replication;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.rules.HostFinding;

/// The defects of one host. Their effects are modeled without the rules of fitness, so that the checks do not depend on those.
final class SimDefects {
    private final World world;
    private final int id;
    private final Set<Defect> present = EnumSet.noneOf(Defect.class);

    /// The timeline for which the host had the primary address when it lost the API; zero if it did not have it.
    private int assignedFor;

    SimDefects(World world, int id) {
        this.world = world;
        this.id = id;
    }

    void add(Defect defect) {
        world.log("FAULT " + defect + " on " + id);
        SimPostgres database = world.databases.get(id);
        if (present.add(defect) && defect == Defect.NO_CLOUD_API) {
            assignedFor = database.isPrimary() ? database.branch.number : 0;
        }
    }

    void remove(Defect defect) {
        if (present.remove(defect)) {
            world.log(defect + " has ended on " + id);
        }
    }

    boolean has(Defect defect) {
        return present.contains(defect);
    }

    boolean isEmpty() {
        return present.isEmpty();
    }

    boolean servesAsLeader() {
        return !has(Defect.VIP_BLOCKED) && !has(Defect.POOL_REFUSED);
    }

    boolean servesAsPrimary() {
        return !has(Defect.PRIMARY_ADDRESS_BLOCKED) && !lacksAddress();
    }

    private boolean lacksAddress() {
        return has(Defect.NO_CLOUD_API) && assignedFor != world.databases.get(id).branch.number;
    }

    /// What the checks of the host's node find while this backend is the primary.
    List<HostFinding> findings(int primary) {
        List<HostFinding> found = new ArrayList<>();
        for (Defect defect : present) {
            String cause = defect + " on node " + id;
            switch (defect) {
                case VIP_BLOCKED -> found.add(FindingKind.VIP_BLOCKED.onHost(cause, ""));
                case POOL_REFUSED -> {
                    for (SimPostgres server : world.databases) {
                        FindingKind kind =
                                server.id == primary
                                        ? FindingKind.PRIMARY_REFUSES_POOL
                                        : FindingKind.BACKEND_REFUSES_POOL;
                        found.add(kind.onBackend(server.id, cause, ""));
                    }
                }
                case PRIMARY_ADDRESS_BLOCKED ->
                        found.add(FindingKind.PRIMARY_ADDRESS_BLOCKED.onHost(cause, ""));
                case NO_CLOUD_API -> {
                    found.add(FindingKind.PRIMARY_ADDRESS_UNASSIGNABLE.onHost(cause, ""));
                    if (primary == id && lacksAddress()) {
                        found.add(FindingKind.PRIMARY_ADDRESS_FAILED.onHost(cause, ""));
                    }
                }
                case DISK_FULL -> found.add(FindingKind.DISK_FULL.onBackend(id, cause, ""));
            }
        }
        return found;
    }
}
