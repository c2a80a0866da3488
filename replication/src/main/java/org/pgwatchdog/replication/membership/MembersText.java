package org.pgwatchdog.replication.membership;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The text of [Members] in the cluster record: the generation, the next number, the recoveries and each member, separated by commas.
/// Names are written in hexadecimal, because a field of the record has only letters, digits, commas and hyphens.
public final class MembersText {
    private static final Pattern HEAD =
            Pattern.compile("([1-9][0-9]{0,8}),([0-9]{1,3}),([0-9a-f-]*),(.+)");
    private static final Pattern MEMBER =
            Pattern.compile(
                    "([0-9]{1,3})-([JGADLRY])-([0-9]{1,5})-([0-9a-f]+)-([0-9a-f]+)(?:-([0-9a-f]+)-([0-9]{1,12}))?");
    private static final Pattern SITE = Pattern.compile("[a-z0-9][a-z0-9_-]{0,31}");

    /// The names are written into configuration files, in which these characters have a meaning.
    private static final Pattern NAME = Pattern.compile("[^\\p{Cc}'\\\\]{1,253}");

    /// The letter of each [Member.Stage].
    private static final Map<Member.Stage, String> LETTERS =
            Map.of(
                    Member.Stage.JOINING,
                    "J",
                    Member.Stage.GAINING_VOTE,
                    "G",
                    Member.Stage.ACTIVE,
                    "A",
                    Member.Stage.DRAINING,
                    "D",
                    Member.Stage.LOSING_VOTE,
                    "L",
                    Member.Stage.REMOTE,
                    "R",
                    Member.Stage.YIELDING,
                    "Y");

    private MembersText() {}

    /// Whether a member can have this host name or `application_name`.
    public static boolean isValidName(String name) {
        return NAME.matcher(name).matches();
    }

    /// Whether a site can have this name.
    public static boolean isValidSite(String name) {
        return SITE.matcher(name).matches();
    }

    public static String format(Members members) {
        return members.generation()
                + ","
                + members.nextId()
                + ","
                + String.join("-", members.recoveries())
                + ","
                + formatList(members.all());
    }

    public static String formatList(List<Member> members) {
        return members.stream().map(MembersText::textOf).collect(Collectors.joining(","));
    }

    /// Reads the result of [#formatList].
    ///
    /// @throws IllegalArgumentException for any other text
    public static List<Member> parseList(String text) {
        return text.isEmpty()
                ? List.of()
                : Stream.of(text.split(",", -1)).map(MembersText::memberOf).toList();
    }

    private static String textOf(Member one) {
        return one.id()
                + "-"
                + LETTERS.get(one.stage())
                + "-"
                + one.port()
                + "-"
                + encoded(one.host())
                + "-"
                + encoded(one.name())
                + (one.isAt(Member.FIRST_SITE) && one.lostAt() == 0
                        ? ""
                        : "-" + encoded(one.site()) + "-" + one.lostAt());
    }

    /// Reads the result of [#format].
    ///
    /// @throws IllegalArgumentException for any other text
    public static Members parse(String text) {
        Matcher head = matching(HEAD, text);
        var members =
                new Members(
                        Long.parseLong(head.group(1)),
                        Integer.parseInt(head.group(2)),
                        Stream.of(head.group(3).split("-", -1))
                                .filter(id -> !id.isEmpty())
                                .toList(),
                        parseList(head.group(4)));
        int distinct = Set.copyOf(members.ids(one -> one.id() < members.nextId())).size();
        if (members.nextId() > Members.IDS
                || distinct != members.all().size()
                || !members.isQuorum(members.ids(_ -> true))) {
            throw new IllegalArgumentException("the members have invalid numbers, or no voters");
        }
        return members;
    }

    private static Member memberOf(String text) {
        Matcher member = matching(MEMBER, text);
        Member.Stage stage =
                Stream.of(Member.Stage.values())
                        .filter(one -> member.group(2).equals(LETTERS.get(one)))
                        .findFirst()
                        .orElseThrow();
        return new Member(
                Integer.parseInt(member.group(1)),
                decoded(member.group(4)),
                Integer.parseInt(member.group(3)),
                decoded(member.group(5)),
                stage,
                member.group(6) == null
                        ? Member.FIRST_SITE
                        : matching(SITE, decoded(member.group(6))).group(),
                member.group(7) == null ? 0 : Long.parseLong(member.group(7)));
    }

    private static Matcher matching(Pattern pattern, String text) {
        Matcher matcher = pattern.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("the list of members is malformed");
        }
        return matcher;
    }

    private static String encoded(String name) {
        return HexFormat.of().formatHex(name.getBytes(StandardCharsets.UTF_8));
    }

    private static String decoded(String digits) {
        return matching(NAME, new String(HexFormat.of().parseHex(digits), StandardCharsets.UTF_8))
                .group();
    }
}
