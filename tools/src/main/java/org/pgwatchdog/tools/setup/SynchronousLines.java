package org.pgwatchdog.tools.setup;

import java.util.List;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.PgpoolConf;
import org.pgwatchdog.bridge.conf.SynchronousSetting;
import org.pgwatchdog.bridge.conf.WitnessSettings;
import org.pgwatchdog.replication.membership.Members;

/// Derives `replication_synchronous` and its count from the number of votes, also when a later run changes that number.
///
/// @param nodes the number of nodes after this run
/// @param notes gets what the operator must know or do
record SynchronousLines(Configuration conf, SetupRequest request, int nodes, List<String> notes) {
    /// @param isNew whether this run creates the cluster
    void addTo(OwnFile own, boolean isNew) {
        if (request.replication().asynchronous()) {
            if (isNew || gainsThirdVote()) {
                own.require(SynchronousSetting.NAME, "off", "as --asynchronous says");
            }
            return;
        }
        Optional<String> present = conf.text(SynchronousSetting.NAME);
        boolean enables =
                present.isEmpty()
                        && (isNew ? hasThirdVote() : gainsThirdVote() && isCreatedBySetup());
        if (enables) {
            own.add(
                    SynchronousSetting.NAME,
                    "on",
                    "no automatic failover loses an acknowledged commit");
        }
        if (enables || present.filter(value -> !PgpoolConf.isOff(value)).isPresent()) {
            if (isNew
                    || (NodeListChange.appliesTo(conf, request) && nodes != conf.nodes().size())) {
                count(own);
            }
        } else if (request.replication().wanted()
                || request.witnessStore().isPresent()
                || !request.nodes().isEmpty()) {
            notes.add(
                    "replication_synchronous stays off, so a failover can lose acknowledged commits. "
                            + (hasThirdVote()
                                    ? "To turn it on, see docs/failover/data-safety.md"
                                    : "It needs a third node or --witness"));
        }
    }

    private boolean hasThirdVote() {
        return nodes >= SynchronousSetting.NODES_MIN || WitnessLines.isThere(conf, request);
    }

    private boolean gainsThirdVote() {
        return hasThirdVote()
                && conf.nodes().size() < SynchronousSetting.NODES_MIN
                && conf.text(WitnessSettings.KEY).isEmpty();
    }

    /// In another cluster, `synchronous_standby_names` may be the operator's.
    private boolean isCreatedBySetup() {
        return conf.managesReplication()
                && conf.ownValue("hostname0").isPresent()
                && conf.text("backend_application_name0").equals(Optional.of("backend0"));
    }

    private void count(OwnFile own) {
        String wanted = countFor(nodes);
        Optional<String> present = conf.text(SynchronousSetting.COUNT);
        if (present.orElse("1").equals(wanted) || conf.inherited().has(SynchronousSetting.COUNT)) {
            return;
        }
        // setup never writes 1 for a new cluster, so that value is the operator's.
        if (present.isEmpty()
                || (!present.get().equals("1")
                        && present.get().equals(countFor(conf.nodes().size())))) {
            own.require(
                    SynchronousSetting.COUNT,
                    wanted,
                    "a failover is still possible after the loss of this many hosts");
        } else {
            notes.add(
                    "%s = %s is kept; for %d hosts, setup would write %s"
                            .formatted(SynchronousSetting.COUNT, present.get(), nodes, wanted));
        }
    }

    private static String countFor(int backends) {
        return Integer.toString(Members.usualConfirmations(backends));
    }
}
