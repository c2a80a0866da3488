package org.pgwatchdog.replication.parameters;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.pgwatchdog.replication.ConfigurationCopy;
import org.pgwatchdog.replication.advice.HostWording;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.hba.HbaRule;
import org.pgwatchdog.replication.hba.HbaRule.Name;
import org.pgwatchdog.replication.hba.OwnHostAlias;
import org.pgwatchdog.replication.rules.HostFinding;

/// Compares the pg_hba.conf of this host with that of the primary. The rules that `setup` writes are left out: `Prerequisites`
/// checks them, and they may differ, because each host resolves the host names itself.
///
/// @param user `replication_user`
/// @param hosts the addresses of the backends' hosts
public record AccessRuleComparison(String user, Set<InetAddress> hosts, HostWording host) {
    public List<HostFinding> between(ServerProfile primary, ServerProfile local) {
        if (primary.accessRules().isEmpty()) {
            return notCompared(
                    "the role " + user + " may not read the primary's rules",
                    "compare the files yourself, or see \"What the comparison reads\" in docs/start/existing-server.md");
        }
        if (local.accessRules().isEmpty()) {
            return notCompared(
                    "the rules of " + host.inCause() + " could not be read",
                    "compare the files yourself");
        }
        return between(
                ConfigurationCopy.HBA,
                local.value("hba_file"),
                lines(primary.accessRules().get()),
                lines(local.accessRules().get()),
                host);
    }

    /// Compares the rules of one file.
    ///
    /// @param path the file on this host
    public static List<HostFinding> between(
            String name, String path, List<String> theirs, List<String> ours, HostWording host) {
        String file = name + " on " + host.inCause();
        String reload =
                ", and reload PostgreSQL; or run pgwatchdog database apply-rules on the host whose rules are right";
        List<HostFinding> found = new ArrayList<>();
        for (String line : theirs.stream().filter(one -> !ours.contains(one)).toList()) {
            found.add(
                    difference(
                            name,
                            file + " lacks the primary's rule \"" + line + "\"",
                            "add it to " + path + " at the same position" + reload));
        }
        for (String line : ours.stream().filter(one -> !theirs.contains(one)).toList()) {
            found.add(
                    difference(
                            name,
                            file + " has the rule \"" + line + "\", which the primary lacks",
                            "remove it from " + path + " or add it on the primary" + reload));
        }
        if (found.isEmpty() && !ours.equals(theirs) && name.equals(ConfigurationCopy.HBA)) {
            found.add(
                    difference(
                            name,
                            file
                                    + " has the primary's rules in a different order, and the first matching rule applies",
                            "use the primary's order in " + path + reload));
        }
        return found;
    }

    private static List<HostFinding> notCompared(String reason, String remedy) {
        return List.of(
                FindingKind.INCONCLUSIVE
                        .onHost("pg_hba.conf was not compared, because " + reason, remedy)
                        .about(ConfigurationCopy.HBA));
    }

    private static HostFinding difference(String name, String cause, String remedy) {
        return FindingKind.HOST_DIFFERS.onHost(cause, remedy).about(name);
    }

    private List<String> lines(List<HbaRule> rules) {
        return rules.stream()
                .filter(rule -> !isWrittenBySetup(rule))
                .map(rule -> HbaRule.shown(rule.normalizedLine()))
                .distinct()
                .toList();
    }

    private boolean isWrittenBySetup(HbaRule rule) {
        if (!rule.type().equals("host")
                || !rule.method().equals("scram-sha-256")
                || rule.address().single().isEmpty()) {
            return false;
        }
        InetAddress address = rule.address().single().orElseThrow();
        boolean isOfBackend = hosts.contains(address) || address.equals(OwnHostAlias.ADDRESS);
        List<Name> all = List.of(Name.ALL);
        return rule.users().stream().allMatch(name -> name.text().equals(HbaRule.bytes(user)))
                || (isOfBackend && rule.databases().equals(all) && rule.users().equals(all));
    }
}
