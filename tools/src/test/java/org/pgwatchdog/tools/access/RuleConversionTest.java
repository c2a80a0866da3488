package org.pgwatchdog.tools.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.replication.hba.HbaFile;
import org.pgwatchdog.replication.hba.HbaFile.Dialect;
import org.pgwatchdog.replication.hba.HbaRule;

class RuleConversionTest {
    private static final String CHECK_ROLE = "pgwatchdog_check_0123ab";
    private static final String NO_POSTGRES = "host all postgres all reject";

    @Test
    void rulesKeepTheirOrderAndAskForThePassword() throws IOException {
        RuleConversion conversion =
                convert(
                        """
                        local all all peer
                        host all all 127.0.0.1/32 scram-sha-256
                        host replication all all md5
                        host all eve all reject
                        host shop,replication clerk 10.0.0.0/8 md5
                        hostssl sameuser ann .example.com trust
                        host all all 192.0.2.12/32 scram-sha-256   # pgwatchdog: for pgpool and pg_rewind on pg2
                        """);

        assertThat(lines(conversion))
                .containsExactly(
                        "local all all reject",
                        "host all all 127.0.0.1/32 password",
                        "host all eve all reject",
                        "hostssl shop clerk 10.0.0.0/8 password",
                        "host shop clerk 10.0.0.0/8 scram-sha-256",
                        "hostssl sameuser ann .example.com password",
                        NO_POSTGRES);
        assertThat(conversion.unsupported()).isEmpty();
        assertThat(conversion.notes())
                .singleElement()
                .asString()
                .contains("line 6", "must send a password");
    }

    @Test
    void superuserWhomARuleAdmitsIsNotRejected() throws IOException {
        assertThat(lines(convert("hostssl all all 10.0.0.0/8 md5"))).doesNotContain(NO_POSTGRES);
    }

    @Test
    void unsupportedRulesAreNamedAndReplacedByStricterOnes() throws IOException {
        RuleConversion conversion =
                convert(
                        """
                        hostssl shop +staff,ann all md5
                        host stock +guests all reject
                        hostssl samerole bob all scram-sha-256 clientcert=verify-ca
                        host all /^x 10.0.0.0/8 ldap ldapbindpasswd=secret
                        hostgssenc all all all gss
                        """);

        assertThat(conversion.unsupported())
                .hasSize(5)
                .noneMatch(line -> line.contains("secret"))
                .first()
                .isEqualTo(
                        "hba line 1 (hostssl shop +staff,ann all md5): pool_hba.conf does not support +staff");
        assertThat(lines(conversion))
                .containsExactly(
                        "hostssl shop ann all password",
                        "host stock all all reject",
                        "hostssl all bob all reject",
                        "host all all 10.0.0.0/8 reject");
    }

    @Test
    void withoutTlsInPostgresqlNoClientHasMatchedHostssl() throws IOException {
        String rules = "hostssl all all all md5\nhostnossl all eve all reject";

        assertThat(lines(new RuleConversion(server(rules, false))))
                .containsExactly("host all eve all reject", NO_POSTGRES);
    }

    @Test
    void longListIsDividedAmongLines() throws IOException {
        String users =
                IntStream.range(0, 2000).mapToObj(n -> "user" + n).collect(Collectors.joining(","));

        assertThat(lines(convert("hostssl all " + users + " all md5")))
                .allMatch(line -> line.length() < 8191)
                .anyMatch(line -> line.contains("user1999"));
    }

    @Test
    void trustInAHostOfTheClusterIsFoundIfItWouldReplaceAPassword() throws IOException {
        List<InetAddress> hosts = List.of(InetAddress.ofLiteral("192.0.2.12"));
        String password = "host shop clerk all md5\n";

        assertThat(convert("host all all 192.0.2.0/24 trust\n" + password).trustInPool(hosts))
                .isPresent();
        assertThat(convert("host all all 192.0.3.0/24 trust\n" + password).trustInPool(hosts))
                .isEmpty();
        assertThat(convert("host all ann 192.0.2.0/24 trust\n" + password).trustInPool(hosts))
                .isEmpty();
    }

    @Test
    void roleOfANewKeyJoinsTheRulesForChecks() throws IOException {
        String text = convert("").text(Optional.of(CHECK_ROLE), List.of());
        String next = "pgwatchdog_check_ffffff";

        assertThat(PoolRules.withCheckRole(text, CHECK_ROLE)).isEqualTo(text);
        assertThat(PoolRules.withCheckRole(text, next))
                .isEqualTo(text.replace(CHECK_ROLE, CHECK_ROLE + "," + next));
    }

    @Test
    void randomRulesAreNeverWidened() throws IOException {
        List<List<String>> choices =
                List.of(
                        List.of("host", "hostssl", "hostnossl", "hostnogssenc", "hostgssenc"),
                        List.of(
                                "all",
                                "\"all\"",
                                "shop",
                                "sameuser",
                                "samerole",
                                "shop,replication"),
                        List.of("all", "ann", "postgres", "+staff", "ann,bob"),
                        List.of("all", "10.0.0.0/8", "10.1.0.0 255.255.0.0", "::/0", "samenet"),
                        List.of("reject", "md5", "trust", "cert", "md5 clientcert=verify-ca"));
        Random random = new Random(1);
        for (int round = 0; round < 500; round++) {
            StringBuilder rules = new StringBuilder();
            for (int line = 0; line < 5; line++) {
                choices.forEach(
                        words -> rules.append(words.get(random.nextInt(words.size()))).append(' '));
                rules.append('\n');
            }
            ServerAccess server = server(rules.toString(), random.nextBoolean());
            String pool = new RuleConversion(server).text(Optional.of(CHECK_ROLE), List.of());

            assertThat(WiderAccess.find(server, rules(pool))).as("%s", rules).isEmpty();
        }
    }

    @Test
    void remoteUsersWithAnMd5PasswordAreNamed() throws IOException {
        assertThat(
                        convert("host app billing,clerk 10.0.0.0/8 md5\nlocal all all md5\n")
                                .lockedOutUsers()
                                .orElseThrow())
                .contains("MD5: billing.");
        assertThat(convert("host app clerk 10.0.0.0/8 md5\n").lockedOutUsers()).isEmpty();
    }

    private static RuleConversion convert(String rules) throws IOException {
        return new RuleConversion(server(rules, true));
    }

    static ServerAccess server(String text, boolean hasTls) throws IOException {
        return new ServerAccess(
                HbaFile.parse(Dialect.POSTGRESQL, Path.of("hba"), text).rulesOrThrow(),
                hasTls,
                List.of("postgres"),
                true,
                List.of("billing", "local_only"));
    }

    static List<HbaRule> rules(String text) throws IOException {
        return HbaFile.parse(Dialect.PGPOOL, Path.of("hba"), text).rulesOrThrow();
    }

    private static List<String> lines(RuleConversion conversion) throws IOException {
        return rules(conversion.text(Optional.empty(), List.of())).stream()
                .map(HbaRule::line)
                .toList();
    }
}
