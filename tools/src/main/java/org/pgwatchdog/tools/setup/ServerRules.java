package org.pgwatchdog.tools.setup;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.pgwatchdog.replication.Prerequisites.Lack;
import org.pgwatchdog.replication.Prerequisites.Place;
import org.pgwatchdog.replication.RuleText;
import org.pgwatchdog.replication.hba.HbaRule;
import org.pgwatchdog.tools.access.PoolRules;

/// The rules that `setup` adds to pg_hba.conf, and their order.
///
/// The first matching rule applies, so they form three groups after the operator's rules, but before a final `reject`: the rule against superusers, the rules
/// for the cluster's hosts, and the rules for the clients of the primary address. A rule that is added later joins its group.
final class ServerRules {
    private static final String MARK = "   # pgwatchdog: ";
    private static final String PRIMARY_ADDRESS = "at the primary address";

    private ServerRules() {}

    /// The rule that keeps out the superusers whom this pool_hba.conf keeps out. Without it, the rules for the cluster's hosts would
    /// admit them.
    static Optional<Lack> againstSuperusers(String poolRules) {
        return PoolRules.superuserRuleIn(poolRules)
                .map(rule -> new Lack(Place.ACCESS, HbaRule.shown(rule), PoolRules.NO_SUPERUSERS));
    }

    /// The rules with which PostgreSQL admits the same users as the Pgpool-II of a new cluster.
    ///
    /// @param privileged `replication_user`
    static List<Lack> forPrimaryAddress(String privileged) {
        String user = HbaRule.role(privileged);
        return List.of(
                new Lack(
                        Place.ACCESS,
                        "host all " + user + " all reject",
                        "clients cannot use this role " + PRIMARY_ADDRESS),
                new Lack(
                        Place.ACCESS,
                        "host all all all scram-sha-256",
                        "all other users can log in " + PRIMARY_ADDRESS));
    }

    /// Whether this pg_hba.conf has the rule.
    static boolean isIn(String text, Lack rule) {
        return text.lines().anyMatch(written(rule)::equals);
    }

    /// The same pg_hba.conf without the rules of [#forPrimaryAddress].
    static String withoutPrimaryAddress(String text) {
        return text.replaceAll("(?md)^.*" + MARK + ".*" + PRIMARY_ADDRESS + "\r?(\n|\\z)", "");
    }

    /// The same pg_hba.conf with those of the rules that it lacks.
    static String with(String text, List<Lack> lacks) {
        String result = text;
        for (Lack rule : lacks) {
            if (rule.place() == Place.ACCESS && !isIn(result, rule)) {
                result = inserted(result, written(rule), successors(rule));
            }
        }
        return beforeRejection(beforeRejection(result, true), false);
    }

    /// Moves the rules for the cluster's hosts in front of the first rule of the operator that would reject those hosts. The rule
    /// against superusers moves with them. Narrower rules of the operator, such as one that rejects a single user, still apply.
    ///
    /// @param replication whether to move the rules for replication, or the others
    private static String beforeRejection(String text, boolean replication) {
        List<String> lines = new ArrayList<>(List.of(text.split("\n", -1)));
        Predicate<String> isMovable =
                line ->
                        line.startsWith("host replication ") == replication
                                && (RuleText.isForClusterHost(line)
                                        || line.strip()
                                                .endsWith(
                                                        MARK.strip()
                                                                + " "
                                                                + PoolRules.NO_SUPERUSERS));
        for (int index = 0; index < lines.size(); index++) {
            String line = lines.get(index);
            List<String> rest = lines.subList(index, lines.size());
            List<String> behind = rest.stream().filter(isMovable).toList();
            boolean isContinuation =
                    index > 0 && lines.get(index - 1).stripTrailing().endsWith("\\");
            if (!line.contains(MARK)
                    && !isContinuation
                    && behind.stream().anyMatch(own -> RuleText.shadows(line, own))) {
                rest.removeAll(behind);
                rest.addAll(0, behind);
                break;
            }
        }
        return String.join("\n", lines);
    }

    /// The lines before which the rule belongs.
    private static Predicate<String> successors(Lack rule) {
        if (rule.reason().endsWith(PRIMARY_ADDRESS)) {
            return _ -> false;
        }
        return rule.reason().equals(PoolRules.NO_SUPERUSERS)
                ? line -> line.contains(MARK)
                : line -> line.contains(MARK) && line.strip().endsWith(PRIMARY_ADDRESS);
    }

    private static String inserted(String text, String line, Predicate<String> isSuccessor) {
        List<String> lines = new ArrayList<>(List.of(text.split("\n", -1)));
        if (lines.getLast().isEmpty()) {
            lines.removeLast();
        }
        int position = (int) lines.stream().takeWhile(isSuccessor.negate()).count();
        // A backslash would make the rule a part of the line before it.
        boolean isContinued =
                position > 0 && lines.get(position - 1).stripTrailing().endsWith("\\");
        lines.add(position, (isContinued ? "\n" : "") + line);
        return String.join("\n", lines) + "\n";
    }

    private static String written(Lack rule) {
        return HbaRule.bytes(rule.line() + MARK + rule.reason());
    }
}
