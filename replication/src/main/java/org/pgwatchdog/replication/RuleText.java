package org.pgwatchdog.replication;

import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Operations on the text of pg_hba.conf and pg_ident.conf. Bytes are represented as Latin-1 characters.
public final class RuleText {
    /// Marks the rules that `setup` writes for the hosts of the cluster. They can differ, because each host resolves the
    /// host names itself.
    private static final String FOR_CLUSTER_HOST = "# pgwatchdog: for ";

    private static final String HIDDEN = "# hidden=";
    private static final Pattern SECRET =
            Pattern.compile("(?id)(.*?[ \\t])(?:ldap|pam|radius)[ \\t].*(?:passwd|secret).*");
    private static final Pattern INCLUDE =
            Pattern.compile("^include(?:_dir)? \"?([^\"]+)|(?<=[ ,])@\"?([^ ,\"]+)");

    private RuleText() {}

    /// The lines without comments and without differences in white space.
    static List<String> rules(String text) {
        return joined(text)
                .map(line ->
                        line.replaceAll("^((?:[^\"#]|\"[^\"]*\")*+)(?!" + HIDDEN + ")#.*", "$1"))
                .map(line -> line.strip().replaceAll("[ \\t]+", " "))
                .filter(line -> !line.isEmpty())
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

    public static boolean isForClusterHost(String line) {
        return line.contains(FOR_CLUSTER_HOST) && !line.stripLeading().startsWith("#");
    }

    /// Replaces each rule that has a password among its options by one that rejects its clients and shows a checksum.
    static String withoutSecrets(String text) {
        return joined(text)
                .map(line -> {
                    Matcher rule = SECRET.matcher(line);
                    return rule.matches()
                            ? rule.group(1)
                                    + "reject   "
                                    + HIDDEN
                                    + Confidential.checksum(rules(line).toString())
                            : line;
                })
                .collect(Collectors.joining("\n"));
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
        Predicate<AccessRule> isOfFormerHost =
                rule ->
                        rule.singleAddress()
                                .filter(address -> !hosts.contains(address))
                                .isPresent();
        return Stream.of(text.split("\n", -1))
                .filter(line ->
                        !isForClusterHost(line)
                                || AccessRule.parse(line).filter(isOfFormerHost).isEmpty())
                .collect(Collectors.joining("\n"));
    }

    /// The first file that `file` would need with this text, and that cannot be read on this host.
    static Optional<Path> missingInclude(Path file, String text) {
        return rules(text).stream()
                .flatMap(rule -> INCLUDE.matcher(rule).results())
                .filter(found -> found.group(1) != null || !isIdentMap(file))
                .map(found ->
                        file.resolveSibling(shown(found.group(found.group(1) == null ? 2 : 1))))
                .filter(path -> !Files.isReadable(path))
                .findFirst();
    }

    private static boolean isIdentMap(Path file) {
        return String.valueOf(file.getFileName()).contains("ident");
    }

    /// Whether this line rejects every login that the other line admits, so that the other line has no effect behind it.
    public static boolean shadows(String line, String other) {
        Optional<AccessRule> first = AccessRule.parse(line);
        Optional<AccessRule> second = AccessRule.parse(other);
        return first.isPresent()
                && second.isPresent()
                && Lockouts.shadows(first.get(), second.get());
    }

    /// Text from a file as it is printed.
    static String shown(String bytes) {
        return new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8)
                .replaceAll("\\p{Cc}", " ");
    }
}
