package org.pgwatchdog.daemon.readiness;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.pgwatchdog.daemon.failover.DerivedLogins;
import org.pgwatchdog.replication.Lockouts;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.session.Credential;
import org.pgwatchdog.session.PoolPassword;

/// Which clients a Pgpool-II accepts. The clients of the leader's Pgpool-II must also be accepted on the other nodes.
///
/// @param rules those of pool_hba.conf
/// @param passwords for each user in pool_passwd, a checksum that is too short to identify the password; empty if withheld
/// @param exact false in the answer of an earlier release, whose `rules` have lost their quotes and the gaps in their masks
record ClientAccess(boolean tls, List<String> rules, Map<String, String> passwords, boolean exact) {
    /// Further rules and users are not compared.
    private static final int ENTRIES_MAX = 2000;

    private static final int FILE_BYTES_MAX = 4 << 20;
    private static final int CHECKSUM_DIGITS = 4;
    private static final String UNUSABLE = "unusable";
    private static final Pattern ENTRY =
            Pattern.compile("(?m)^([^:#\\r\\n]{1,128}):((?:[^:\\\\\\r\\n]|\\\\.)++)");

    ClientAccess {
        rules = rules.stream().limit(ENTRIES_MAX).toList();
        passwords = Map.copyOf(passwords);
    }

    /// Reads the files of this host. The roles of pgwatchdog are left out, because their logins are tried.
    ///
    /// @param hba empty if `enable_pool_hba` is off
    static ClientAccess read(
            boolean tls, Optional<Path> hba, Optional<Path> passwordFile, Optional<Path> keyFile)
            throws IOException {
        Map<String, String> passwords = new TreeMap<>();
        ENTRY.matcher(text(passwordFile))
                .results()
                .filter(entry -> !entry.group(1).startsWith(DerivedLogins.PRIVILEGED_ROLE))
                .sorted(Comparator.comparing(entry -> entry.group(1)))
                .limit(ENTRIES_MAX)
                .forEach(entry ->
                        passwords.computeIfAbsent(
                                entry.group(1),
                                user ->
                                        checksum(
                                                user,
                                                entry.group(2).replaceAll("\\\\(.)", "$1"),
                                                keyFile)));
        return new ClientAccess(
                tls,
                Lockouts.rulesIn(hba.isPresent() ? text(hba) : "host all all all md5"),
                passwords,
                true);
    }

    private static String text(Optional<Path> file) throws IOException {
        if (file.isEmpty() || !Files.isRegularFile(file.get())) {
            return "";
        }
        try (InputStream in = Files.newInputStream(file.get())) {
            return new String(in.readNBytes(FILE_BYTES_MAX), StandardCharsets.UTF_8);
        }
    }

    /// The checksum is the same for all forms of a password. Pgpool-II does not know the form `file:`.
    private static String checksum(String user, String entry, Optional<Path> keyFile) {
        String form = entry.startsWith("file:") ? "TEXT" + entry : entry;
        try {
            return switch (new PoolPassword("pool_passwd", form, Optional.empty(), keyFile)
                    .resolve(user)) {
                case Credential.Clear(String text) ->
                        Digests.of(Digests.of("MD5", text + user)).substring(0, CHECKSUM_DIGITS);
                case Credential.Md5Hash(String digits) ->
                        Digests.of(digits).substring(0, CHECKSUM_DIGITS);
                case Credential.None _ -> UNUSABLE;
            };
        } catch (IOException _) {
            return UNUSABLE;
        }
    }

    ClientAccess withoutPasswords() {
        Map<String, String> names = new TreeMap<>(passwords);
        names.replaceAll((_, checksum) -> checksum.equals(UNUSABLE) ? checksum : "");
        return new ClientAccess(tls, rules, names, exact);
    }

    /// Why this Pgpool-II would refuse clients of the leader's.
    ///
    /// @param node the node of this Pgpool-II
    List<HostFinding> lockouts(ClientAccess leader, int node) {
        List<HostFinding> found = new ArrayList<>();
        if (leader.tls && !tls) {
            found.add(
                    lockout(
                            "Pgpool-II offers TLS on the leader, but not on node " + node,
                            "check ssl, ssl_cert and ssl_key there, and restart Pgpool-II"));
        }
        Lockouts.betweenPools(leader.rules, rules, leader.tls)
                .or(() -> Lockouts.betweenPools(leader.rules, rules, false))
                .filter(_ -> exact == leader.exact || !(exact ? this : leader).needsExactRules())
                .map(client ->
                        lockout(
                                "pool_hba.conf on node "
                                        + node
                                        + " refuses "
                                        + client
                                        + ", whom the leader accepts",
                                "use the same rules on all nodes, and reload Pgpool-II; pgwatchdog access apply copies those of one host"))
                .ifPresent(found::add);
        new TreeMap<>(leader.passwords)
                .entrySet().stream()
                        .filter(entry -> lacks(entry.getKey(), entry.getValue()))
                        .findFirst()
                        .map(entry ->
                                lockout(
                                        "pool_passwd on node "
                                                + node
                                                + " lacks the password that the leader has for the user "
                                                + entry.getKey(),
                                        "use the same entries on all nodes, and reload Pgpool-II; pgwatchdog access apply copies those of one host"))
                        .ifPresent(found::add);
        return found;
    }

    /// Whether an earlier release would report other rules for the same file: a rule has quotes, or a mask as a sixth field.
    private boolean needsExactRules() {
        return rules.stream()
                .anyMatch(rule -> rule.contains("\"") || rule.split(" ", -1).length > 5);
    }

    private boolean lacks(String user, String wanted) {
        String own = passwords.getOrDefault(user, UNUSABLE);
        boolean differs = !own.isEmpty() && !wanted.isEmpty() && !own.equals(wanted);
        return !wanted.equals(UNUSABLE) && (own.equals(UNUSABLE) || differs);
    }

    private static HostFinding lockout(String cause, String remedy) {
        return FindingKind.POOL_REFUSES_CLIENTS.onHost(cause, remedy);
    }
}
