package org.pgwatchdog.daemon.access;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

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
        static final Name ALL = new Name("all", false);

        /// The name of one user, which is quoted unless it can only be read as a name.
        static Name ofUser(String text) {
            return new Name(text, text.equals("all") || !isPlain(text));
        }

        private static boolean isPlain(String text) {
            return text.matches("[A-Za-z0-9_][A-Za-z0-9_.-]*");
        }

        boolean is(String keyword) {
            return !isQuoted && text.equals(keyword);
        }

        /// Whether only PostgreSQL can tell which users it stands for.
        boolean isGroup() {
            return !isQuoted && text.startsWith("+");
        }

        boolean isSameRole() {
            return is("samerole") || is("samegroup");
        }

        /// Since PostgreSQL 16, a slash begins a regular expression, also in quotes.
        boolean isPattern() {
            return text.startsWith("/");
        }

        String written() {
            return isQuoted || !(isPlain(text) || isGroup())
                    ? '"' + text.replace("\"", "\"\"") + '"'
                    : text;
        }
    }

    boolean isLocal() {
        return type.equals("local");
    }

    boolean rejects() {
        return method.equals("reject");
    }

    boolean asksForPassword() {
        return PASSWORD_METHODS.contains(method);
    }

    boolean needsCertificate() {
        return method.equals("cert")
                || options.stream().anyMatch(one -> one.matches("clientcert=(1|verify-.*)"));
    }

    /// Whether it can match a session, and not only physical replication.
    boolean isForSessions() {
        return !databases.stream().allMatch(name -> name.is("replication"));
    }

    /// Whether it admits sessions from other hosts.
    boolean admitsRemoteClients() {
        return !isLocal() && !address.isLoopback() && !rejects() && isForSessions();
    }

    /// Whether `setup` has added it to pg_hba.conf for a host of the cluster.
    boolean isForClusterHost() {
        return comment.startsWith("pgwatchdog: for ");
    }

    /// The rule without its options, which can contain passwords.
    String line() {
        return line(type, databases, users, address.text(), method);
    }

    /// The rule and its place, for a message.
    public String describe() {
        return source + " (" + shown(line()) + ")";
    }

    static String line(
            String type, List<Name> databases, List<Name> users, String address, String method) {
        return String.join(" ", type, list(databases), list(users))
                + (address.isEmpty() ? " " : " " + address + " ")
                + method;
    }

    private static String list(List<Name> names) {
        return names.stream().map(Name::written).collect(Collectors.joining(","));
    }

    /// Text from a file as it is printed.
    public static String shown(String bytes) {
        return new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8)
                .replaceAll("\\p{Cc}", " ");
    }
}
