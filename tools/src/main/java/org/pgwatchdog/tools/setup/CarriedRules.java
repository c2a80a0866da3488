package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.replication.hba.HbaRule;
import org.pgwatchdog.tools.access.RuleConversion;
import org.pgwatchdog.tools.access.ServerAccess;

/// The pool_hba.conf that corresponds to the pg_hba.conf of this host, and what `setup` says about it.
record CarriedRules(String text, SetupReport notes) {
    /// @param hosts the hosts of the cluster
    /// @param checkRole the role that `setup` has created for the checks
    /// @param needed the users that the cluster itself logs in as
    /// @throws SetupRefusal if Pgpool-II would admit more clients, or would refuse some without the operator's consent
    static CarriedRules of(
            ServerAccess server,
            AccessRequest request,
            List<String> hosts,
            Optional<String> checkRole,
            List<String> needed)
            throws SetupRefusal, IOException {
        RuleConversion conversion = new RuleConversion(server);
        Optional<HbaRule> trusting = conversion.trustInPool(addressesOf(hosts));
        if (trusting.isPresent()) {
            throw new SetupRefusal(
                    List.of(
                            trusting.get().describe()
                                    + " applies to a host of the cluster, and asks for no password. PostgreSQL sees all clients"
                                    + " of Pgpool-II as coming from these hosts, so it would accept any password from them",
                            "nothing was changed. Change the method of that rule to scram-sha-256, or its address so that it"
                                    + " excludes the cluster's hosts. Then run this command again"));
        }
        if (!conversion.unsupported().isEmpty() && !request.skipsUnsupported()) {
            List<String> lines = new ArrayList<>();
            lines.add("these rules of pg_hba.conf cannot be carried over to pool_hba.conf:");
            conversion.unsupported().forEach(rule -> lines.add("  " + rule));
            lines.add(
                    "nothing was changed. Rewrite these rules, or add --skip-unsupported-rules to have Pgpool-II refuse"
                            + " their clients, or write pool_hba.conf yourself; see \"Access rules\" in docs/start/existing-server.md");
            throw new SetupRefusal(lines);
        }
        SetupReport notes = new SetupReport();
        conversion.notes().forEach(notes::note);
        conversion.lockedOutUsers().ifPresent(notes::warn);
        for (String rule : conversion.unsupported()) {
            notes.warn(rule + ". Pgpool-II may refuse clients that PostgreSQL admits");
        }
        if (!server.admitsRemoteClients()) {
            notes.warn(
                    "pg_hba.conf admits no remote clients, so no application can log in through the virtual IP"
                            + " yet; see \"Who can log in\" in docs/connect/clients.md");
        }
        return new CarriedRules(conversion.text(checkRole, needed), notes);
    }

    /// A connection to any loopback address comes from 127.0.0.1.
    private static List<InetAddress> addressesOf(List<String> hosts) throws IOException {
        List<InetAddress> addresses = new ArrayList<>();
        for (String host : hosts) {
            for (InetAddress address : InetAddress.getAllByName(host)) {
                addresses.add(address);
                if (address.isLoopbackAddress()) {
                    addresses.add(InetAddress.getLoopbackAddress());
                }
            }
        }
        return addresses;
    }
}
