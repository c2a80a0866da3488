package org.pgwatchdog.replication;

import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.pgwatchdog.replication.hba.HbaFile;
import org.pgwatchdog.replication.hba.HbaFile.Dialect;
import org.pgwatchdog.replication.hba.HbaRule;
import org.pgwatchdog.replication.hba.HbaRule.Name;
import org.pgwatchdog.replication.hba.Login;
import org.pgwatchdog.replication.hba.Match;
import org.pgwatchdog.replication.parameters.Confidential;

/// Operations on the text of pg_hba.conf and pg_ident.conf. Bytes are represented as Latin-1 characters.
public final class RuleText {
    private static final String HIDDEN = "# hidden=";

    /// An option or a comment follows the method, which distinguishes it from a database or role of the same name.
    private static final Pattern SECRET =
            Pattern.compile(
                    "(?id)(.*?[ \\t])\"?(?:ldap|pam|radius)\"?[ \\t](?=\\s*[^\\s=#]*[=#]).*(?:passwd|secret).*");

    private static final Pattern CHECKSUM = Pattern.compile(" " + HIDDEN + "\\w+");

    private RuleText() {}

    /// The lines without comments and without differences in white space.
    static List<String> rules(String text) {
        return joined(text)
                .filter(line -> !HbaFile.words(line).isEmpty())
                .map(line -> {
                    Matcher checksum = CHECKSUM.matcher(line);
                    return HbaFile.words(line) + (checksum.find() ? checksum.group() : "");
                })
                .toList();
    }

    private static Stream<String> joined(String text) {
        return Stream.of(text.replaceAll("\\\\\r?\n", "").split("\n", -1));
    }

    /// The same without the rules for the hosts of the cluster.
    static List<String> operatorsRules(String text) {
        return rules(
                joined(text)
                        .filter(line -> !isForClusterHost(line))
                        .collect(Collectors.joining("\n")));
    }

    /// Whether `setup` has written this rule for a host of the cluster. Such rules can differ, because each host resolves the
    /// host names itself.
    public static boolean isForClusterHost(String line) {
        return HbaFile.rule(line).filter(HbaRule::isForClusterHost).isPresent();
    }

    /// Replaces each rule that has a password among its options by one that rejects its clients and shows a checksum.
    static String withoutSecrets(String text) {
        return joined(text)
                .map(line -> {
                    Matcher rule = SECRET.matcher(line);
                    return rule.matches()
                            ? rule.group(1) + "reject   " + HIDDEN + checksum(line)
                            : line;
                })
                .collect(Collectors.joining("\n"));
    }

    /// Nodes of different releases compare this value, so its input must not change.
    private static String checksum(String line) {
        String rule = line.replaceAll("^((?:[^\"#]|\"[^\"]*\")*+)#.*", "$1");
        return Confidential.checksum("[" + rule.strip().replaceAll("[ \\t]+", " ") + "]");
    }

    /// Tells the operator in the file what [#withoutSecrets] has done.
    static String explainingSecrets(String text) {
        return text.replaceAll(
                HIDDEN + "\\w+", "# this rule contains a password, so it was not copied");
    }

    /// The text of another host, together with this host's rules for the hosts of the cluster.
    static String keepingClusterHosts(String other, String present) {
        List<String> lines = new ArrayList<>(List.of(other.split("\n", -1)));
        List<String> known = rules(other);
        for (String own : present.lines().filter(RuleText::isForClusterHost).toList()) {
            // The rule joins those of the same kind, so that the operator's rules still precede it.
            String kind = own.replaceFirst("^(\\S+\\s+\\S+\\s).*", "$1");
            IntStream.range(0, lines.size())
                    .filter(index ->
                            isForClusterHost(lines.get(index)) && lines.get(index).startsWith(kind))
                    .findFirst()
                    .stream()
                    .filter(_ -> !known.containsAll(rules(own)))
                    .forEach(index -> lines.add(index, own));
        }
        return String.join("\n", lines);
    }

    /// The same text without the rules for hosts that have left the cluster or changed their address.
    ///
    /// @param hosts the addresses of the present hosts
    static String withoutFormerHosts(String text, Set<InetAddress> hosts) {
        Predicate<HbaRule> isOfFormerHost =
                rule ->
                        rule.address()
                                .single()
                                .filter(address -> !hosts.contains(address))
                                .isPresent();
        return Stream.of(text.split("\n", -1))
                .filter(line ->
                        !isForClusterHost(line)
                                || HbaFile.rule(line).filter(isOfFormerHost).isEmpty())
                .collect(Collectors.joining("\n"));
    }

    /// The first file that `file` would need with this text, and that cannot be read on this host.
    static Optional<Path> missingInclude(Path file, String text) {
        return HbaFile.parse(Dialect.POSTGRESQL, file, text).unreadable();
    }

    /// Whether this line rejects every login that the other line admits, so that the other line has no effect behind it.
    public static boolean shadows(String line, String other) {
        Optional<Login> login = HbaFile.rule(other).flatMap(RuleText::intendedLogin);
        return login.isPresent()
                && HbaFile.rule(line)
                        .filter(rule -> rule.type().equals("host") && rule.rejects())
                        .filter(rule -> login.get().match(rule) == Match.YES)
                        .isPresent();
    }

    /// The login for which `setup` writes this rule; empty unless it has an IP address.
    private static Optional<Login> intendedLogin(HbaRule rule) {
        Function<List<Name>, String> only =
                names ->
                        names.size() == 1 && !names.getFirst().is("all")
                                ? HbaRule.shown(names.getFirst().text())
                                : Login.OTHER;
        String database = rule.isForSessions() ? only.apply(rule.databases()) : Login.REPLICATION;
        return rule.address()
                .base()
                .map(from -> Login.of(only.apply(rule.users()), List.of(), database, from));
    }
}
