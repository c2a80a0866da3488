package org.pgwatchdog.tools.setup;

import java.util.List;
import org.pgwatchdog.bridge.conf.WitnessSettings;

/// Writes `witness_store` for two nodes, as `--witness` says.
///
/// @param notes gets what the operator must know or do
record WitnessLines(Configuration conf, SetupRequest request, List<String> notes) {
    private static final String HALF_VOTES = "enable_consensus_with_half_votes";

    /// Whether the cluster will have a witness store.
    static boolean isThere(Configuration conf, SetupRequest request) {
        return request.witnessStore()
                .or(() -> conf.text(WitnessSettings.KEY))
                .filter(store -> !store.isEmpty())
                .isPresent();
    }

    void addTo(OwnFile own) throws SetupRefusal {
        if (request.witnessStore().isEmpty()) {
            return;
        }
        String store = request.witnessStore().get();
        if (!store.isEmpty() && conf.storesMembers()) {
            throw new SetupRefusal(
                    "the cluster stores its members, so a witness store would have no vote. Leave --witness out, and add a third host (docs/operate/hosts.md)");
        }
        own.require(WitnessSettings.KEY, store, "the third vote, as --witness says");
        if (store.isEmpty()) {
            if (conf.text(WitnessSettings.KEY).isPresent()) {
                notes.add(
                        "primary_fencing, replication_synchronous and "
                                + HALF_VOTES
                                + " are kept. Without a third vote, review them; see docs/failover/two-hosts.md");
            }
            return;
        }
        if (conf.text(HALF_VOTES).isPresent()) {
            own.require(HALF_VOTES, "off", "the witness store replaces half votes");
        }
        notes.add(
                "the witness store takes effect when both nodes use it; pgwatchdog doctor tests it"
                        + (store.startsWith("s3:")
                                ? ", and pgwatchdog iam-policy prints the permissions that it needs"
                                : ""));
    }
}
