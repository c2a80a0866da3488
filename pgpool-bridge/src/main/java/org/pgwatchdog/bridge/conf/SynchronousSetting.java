package org.pgwatchdog.bridge.conf;

import java.util.List;

/// The values of `replication_synchronous`, which decides whether pgwatchdog manages `synchronous_standby_names`.
public enum SynchronousSetting {
    /// The operator manages it.
    OFF,
    /// pgwatchdog manages it, and lets the primary commit alone if no standby is available.
    ON,
    /// pgwatchdog manages it, and commits wait if no standby is available.
    STRICT;

    /// The name of the parameter.
    public static final String NAME = "replication_synchronous";

    /// With fewer nodes and no witness store, the cluster record has no majority after a failure.
    public static final int NODES_MIN = 3;

    /// The name of the parameter for the number of standbys that confirm each commit.
    public static final String COUNT = NAME + "_count";

    static final String WAIT_FOR_SITE = "replication_wait_for_other_site";

    static final List<OwnParameter> OWN =
            List.of(
                    Parameter.choice(NAME, "off", "on", "strict").clusterWide(),
                    Parameter.of(COUNT, new Kind.Whole(1, 127, false), "1").clusterWide(),
                    Parameter.flag(WAIT_FOR_SITE, true).perHost());

    static SynchronousSetting of(ConfigValues values) {
        return values.choice(NAME, SynchronousSetting.class);
    }

    static boolean isInEffect(ConfigValues values) {
        return of(values) != OFF && values.flag(ReplicationSettings.MANAGE);
    }

    /// Only warns, because a node must still start after an operator has removed a node or the witness store in an emergency.
    static void judge(ConfigValues values) {
        if (of(values) == OFF) {
            if (values.flag(ClusterSection.STORED_MEMBERS)) {
                values.warning(
                        NAME,
                        "is off, so this cluster can neither change its stored members nor force its quorum",
                        "'on' or 'strict'");
            }
        } else if (!values.flag(ReplicationSettings.MANAGE)) {
            values.warning(NAME, "has no effect, because manage_replication is off", "'off'");
        } else if (values.indexes("hostname").size() < NODES_MIN
                && values.isMissing(WitnessSettings.KEY)
                && !values.flag(ClusterSection.STORED_MEMBERS)) {
            values.warning(
                    NAME,
                    "needs a third node or witness_store; without one, commits wait and no standby is promoted while a host is down",
                    "'off'");
        }
    }
}
