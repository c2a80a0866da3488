package org.pgwatchdog.daemon.members;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.pgwatchdog.replication.RuleText;
import org.pgwatchdog.replication.hba.HbaFile;
import org.pgwatchdog.replication.hba.HbaRule;

/// The rules of pg_hba.conf for the hosts of the members. Only rules that `setup` has marked are changed.
///
/// @param user `replication_user`
/// @param addresses by host name; empty for a host whose rules are to stay as they are
record MemberRules(String user, Map<String, Set<InetAddress>> addresses) {
    private static final String MARK = "   # pgwatchdog: for ";

    /// Whether the operator has let `setup` write rules for the cluster's hosts into this file.
    static boolean areManagedIn(String text) {
        return text.lines().anyMatch(RuleText::isForClusterHost);
    }

    /// Returns the text with the rules for exactly these hosts. A new rule follows those of its kind, so the operator's rules keep their effect.
    String applyTo(String text) {
        List<String> lines = new ArrayList<>(List.of(text.split("\n", -1)));
        for (String rule : wanted(text)) {
            if (lines.stream()
                    .noneMatch(line ->
                            RuleText.isForClusterHost(line)
                                    && isForReplication(line) == isForReplication(rule)
                                    && addressOf(line).equals(addressOf(rule))
                                    && !isObsolete(line))) {
                List<Integer> marked =
                        IntStream.range(0, lines.size())
                                .filter(index -> RuleText.isForClusterHost(lines.get(index)))
                                .boxed()
                                .toList();
                int last =
                        marked.reversed().stream()
                                .filter(index ->
                                        isForReplication(lines.get(index))
                                                == isForReplication(rule))
                                .findFirst()
                                .orElseGet(marked::getLast);
                lines.add(last + 1, rule + (lines.get(last).endsWith("\r") ? "\r" : ""));
            }
        }
        lines.removeIf(line -> RuleText.isForClusterHost(line) && isObsolete(line));
        return String.join("\n", lines);
    }

    /// The rules for all hosts. They admit all users only if the present rules for the cluster's hosts do.
    List<String> wanted(String text) {
        boolean everybody =
                text.lines()
                        .anyMatch(line ->
                                RuleText.isForClusterHost(line)
                                        && line.matches("host\\s+all\\s+all\\s.*"));
        String role = HbaRule.bytes(HbaRule.role(user));
        List<String> rules = new ArrayList<>();
        addresses.forEach((host, all) ->
                all.forEach(address -> {
                    String rest =
                            " "
                                    + address.getHostAddress().replaceAll("%.*", "")
                                    + "/"
                                    + address.getAddress().length * Byte.SIZE
                                    + " scram-sha-256"
                                    + MARK;
                    rules.add("host replication " + role + rest + "the standby on " + host);
                    rules.add(
                            (everybody
                                            ? "host all all" + rest + "pgpool and "
                                            : "host postgres " + role + rest)
                                    + "pg_rewind on "
                                    + host);
                }));
        return rules;
    }

    /// A rule that the operator has widened to a network is never obsolete.
    private boolean isObsolete(String line) {
        Set<InetAddress> current = addresses.get(line.strip().replaceFirst(".* ", ""));
        return addressOf(line)
                .filter(address ->
                        current == null || !(current.isEmpty() || current.contains(address)))
                .isPresent();
    }

    private static Optional<InetAddress> addressOf(String line) {
        return HbaFile.rule(line).flatMap(rule -> rule.address().single());
    }

    private static boolean isForReplication(String line) {
        return HbaFile.rule(line).filter(HbaRule::isForSessions).isEmpty();
    }
}
