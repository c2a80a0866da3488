package org.pgwatchdog.replication.hba;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A rule of pg_hba.conf or pool_hba.conf.
///
/// @param source the file and the line, for messages
/// @param comment the text after `#` on the rule's line
public record HbaRule(
        String source,
        String type,
        List<Name> databases,
        List<Name> users,
        HbaAddress address,
        String method,
        List<String> options,
        String comment) {
    private static final Set<String> PASSWORD_METHODS = Set.of("scram-sha-256", "md5", "password");

    /// The name of a database or user, or a keyword.
    ///
    /// @param isQuoted whether it is in double quotes, which take the special meaning from a keyword
    public record Name(String text, boolean isQuoted) {
        public static final Name ALL = new Name("all", false);

        /// The name of one user, which is quoted unless it can only be read as a name.
        public static Name ofUser(String text) {
            return new Name(text, text.equals("all") || !isPlain(text));
        }

        private static boolean isPlain(String text) {
            return text.matches("[A-Za-z0-9_][A-Za-z0-9_.-]*");
        }

        public boolean is(String keyword) {
            return !isQuoted && text.equals(keyword);
        }

        /// Whether only PostgreSQL can tell which users it stands for.
        public boolean isGroup() {
            return !isQuoted && text.startsWith("+");
        }

        public boolean isSameRole() {
            return is("samerole") || is("samegroup");
        }

        /// Since PostgreSQL 16, a slash begins a regular expression, also in quotes.
        public boolean isPattern() {
            return text.startsWith("/");
        }

        /// Whether it is an `@file` that was not read.
        boolean isList() {
            return !isQuoted && text.startsWith("@") && text.length() > 1;
        }

        private boolean isKeyword() {
            return isSameRole() || is("all") || is("sameuser") || is("replication");
        }

        /// Whether it stands for the one database or user of this name.
        public boolean isLiteral() {
            return !(isKeyword() || isGroup() || isList() || isPattern());
        }

        String written() {
            return isQuoted || !(isPlain(text) || isGroup() || isList())
                    ? quoted(text)
                    : normalized();
        }

        /// The name with only the quotes that it needs.
        private String normalized() {
            if (!text.matches("[^ \\t\\r,#\"]+")) {
                return isGroup() || isList()
                        ? text.charAt(0) + quoted(text.substring(1))
                        : quoted(text);
            }
            return isQuoted && !isPattern() && !new Name(text, false).isLiteral()
                    ? quoted(text)
                    : text;
        }

        private static String quoted(String text) {
            return '"' + text.replace("\"", "\"\"") + '"';
        }
    }

    /// A role as `setup` writes it in pg_hba.conf.
    public static String role(String name) {
        return name.matches("(?!all$)[a-z_][a-z0-9_]*") ? name : Name.quoted(name);
    }

    HbaRule with(List<Name> otherDatabases, List<Name> otherUsers) {
        return new HbaRule(
                source, type, otherDatabases, otherUsers, address, method, options, comment);
    }

    /// The rule as Pgpool-II applies it; empty if it matches nothing there. Pgpool-II stops reading a list at `+role` or
    /// `samerole`, and has no keyword `replication`.
    Optional<HbaRule> inPool() {
        return Optional.of(
                        with(
                                databases.stream()
                                        .takeWhile(name -> !name.isSameRole())
                                        .map(name ->
                                                name.is("replication")
                                                        ? new Name(name.text(), true)
                                                        : name)
                                        .toList(),
                                users.stream().takeWhile(name -> !name.isGroup()).toList()))
                .filter(rule -> !rule.databases.isEmpty() && !rule.users.isEmpty());
    }

    public boolean isLocal() {
        return type.equals("local");
    }

    public boolean rejects() {
        return method.equals("reject");
    }

    public boolean asksForPassword() {
        return PASSWORD_METHODS.contains(method);
    }

    public boolean needsCertificate() {
        return method.equals("cert")
                || options.stream().anyMatch(one -> one.matches("clientcert=(1|verify-.*)"));
    }

    /// Whether it can match a session, and not only physical replication.
    public boolean isForSessions() {
        return !databases.stream().allMatch(name -> name.is("replication"));
    }

    /// Whether it admits sessions from other hosts.
    public boolean admitsRemoteClients() {
        return !isLocal() && !address.isLoopback() && !rejects() && isForSessions();
    }

    /// Whether `setup` has added it to pg_hba.conf for a host of the cluster.
    public boolean isForClusterHost() {
        return comment.startsWith("pgwatchdog: for ");
    }

    /// The rule without its options, which can contain passwords.
    public String line() {
        return line(type, databases, users, address.text(), method);
    }

    /// The same in a uniform spelling, for comparisons.
    public String normalizedLine() {
        return join(
                type,
                list(databases, Name::normalized),
                list(users, Name::normalized),
                address.normalized(),
                method);
    }

    /// The rule and its place, for a message.
    public String describe() {
        return source + " (" + shown(line()) + ")";
    }

    public static String line(
            String type, List<Name> databases, List<Name> users, String address, String method) {
        return join(
                type, list(databases, Name::written), list(users, Name::written), address, method);
    }

    private static String join(String... fields) {
        return Stream.of(fields).filter(field -> !field.isEmpty()).collect(Collectors.joining(" "));
    }

    private static String list(List<Name> names, Function<Name, String> spelling) {
        return names.stream().map(spelling).collect(Collectors.joining(","));
    }

    /// Text as it is in a file.
    public static String bytes(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    /// Text from a file as it is printed.
    public static String shown(String bytes) {
        return new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8)
                .replaceAll("\\p{Cc}", " ");
    }
}
