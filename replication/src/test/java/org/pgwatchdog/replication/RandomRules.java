package org.pgwatchdog.replication;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.pgwatchdog.replication.hba.Login;
import org.pgwatchdog.replication.hba.Login.Encryption;

/// Generates valid access rules and logins from a seed.
final class RandomRules {
    static final List<String> USERS = List.of("ann", "all", "jörg", "a, b", "+staff", "admin");
    static final String ROLES =
            """
            CREATE ROLE staff; CREATE ROLE "my team" IN ROLE staff; CREATE USER ann IN ROLE "my team"; CREATE USER "all";
            CREATE USER "jörg" IN ROLE staff; CREATE USER "a, b"; CREATE USER "+staff"; CREATE USER admin SUPERUSER
            """;

    private final Random random;
    private final int version;
    private final boolean isDecidable;
    private final boolean isOneFile;

    /// @param version the major version of PostgreSQL, or zero for Pgpool-II
    RandomRules(long seed, int version) {
        this.random = new Random(seed);
        this.version = version;
        this.isDecidable = seed % 3 != 0;
        this.isOneFile = seed % 2 == 0;
    }

    /// Whether the rules have no regular expressions, and no addresses that depend on the host.
    boolean isDecidable() {
        return isDecidable;
    }

    boolean isOneFile() {
        return isOneFile;
    }

    /// Writes the included files, and returns the text of the main file.
    String write(Path directory) throws IOException {
        Files.createDirectories(directory.resolve("more rules"));
        Files.writeString(
                directory.resolve("names"), "ann, \"my db\" # all\r\nreplication\n\"all\"");
        Files.writeString(directory.resolve("more rules/names"), "jörg @../names");
        Files.writeString(directory.resolve("more rules/1.conf"), "\n".repeat(50) + rules(2));
        Files.writeString(directory.resolve("more rules/2.conf"), rules(2));
        String include =
                pick(
                        "include_dir \"more rules\"|include \"more rules/1.conf\"|include_if_exists \"more rules/2.conf\"");
        return rules(3)
                + (version >= 16 && !isOneFile ? include + "\ninclude_if_exists none\n" : "")
                + rules(15).stripTrailing();
    }

    private String rules(int count) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < count; i++) {
            text.append(
                    String.join(
                            pick(" |\t|  " + (version >= 14 ? "| \\\n| \\\r\n" : "")),
                            pick(
                                    "host|host|\"host\"|hostssl|hostnossl"
                                            + (version > 0 ? "|hostnogssenc" : "")),
                            names(
                                    "all|all|\"all\"|\"my db\"|my\" \"db|\"q\"\"#r\"|sameuser|\"sameuser\"|samerole|samegroup|replication|\"replication\""),
                            names(
                                    "all|all|\"all\"|ann|Ann|jörg|\"a, b\"|+staff|\"+staff\"|+\"my team\"|+ann|\"@names\""),
                            pick(
                                    "all|all|0.0.0.0/0|127.0.0.1/32|\"127.0.0.9/24\"|127.0.0.8 255.255.255.248|127.0.0.1 255.255.0.255|127.0.0.010/32|::/0|::ffff:127.0.0.1/8"
                                            + (isDecidable ? "" : "|samehost|samenet")),
                            pick("password|\"password\"|reject")));
            text.append(pick("\n|\r\n|# \"Å\n|\n\n|\n# C:\\\nhost all ann all reject\n"));
        }
        return text.toString();
    }

    private String names(String common) {
        String choices =
                common + (isOneFile ? "" : "|@names") + (isDecidable ? "" : "|/^a|\"/^.{3,4}$\"");
        return pick(choices) + (random.nextBoolean() ? "" : pick(",|, ") + pick(choices));
    }

    Login login(ClusterLogins.Server server) {
        return server.login(
                        USERS.get(random.nextInt(USERS.size())),
                        pick(
                                "all|ann|my db|q\"#r|staff|sameuser|replication"
                                        + (version > 0 ? "|" + Login.REPLICATION : "")),
                        InetAddress.ofLiteral(pick("127.0.0.1|127.0.0.8|127.0.0.10|127.0.1.1")))
                .with(random.nextInt(3) == 0 ? Encryption.TLS : Encryption.NONE);
    }

    private String pick(String choices) {
        String[] all = choices.split("\\|", -1);
        return all[random.nextInt(all.length)];
    }
}
