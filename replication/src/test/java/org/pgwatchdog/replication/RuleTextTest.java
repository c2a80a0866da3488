package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.replication.parameters.Confidential;

class RuleTextTest {
    private static final String LDAP = "host all all all ldap ldapserver=directory ldapbindpasswd=";

    @Test
    void commentsWhiteSpaceAndLineEndsAreNoDifference() {
        assertThat(
                        RuleText.rules(
                                "# header\r\n\r\nhost\tall  all \\\r\n 10.0.0.0/8 md5 # office\r\nlocal \"a#b\" all peer"))
                .containsExactly("host all all 10.0.0.0/8 md5", "local \"a#b\" all peer");
    }

    @Test
    void passwordInARuleIsHiddenButStillCompared() {
        String hidden = RuleText.withoutSecrets(LDAP + "first\n");
        assertThat(hidden).startsWith("host all all all reject").doesNotContain("first");
        assertThat(RuleText.rules(hidden))
                .isEqualTo(RuleText.rules(RuleText.withoutSecrets(LDAP + "first  # directory\n")))
                .isNotEqualTo(RuleText.rules(RuleText.withoutSecrets(LDAP + "second\n")));
    }

    @Test
    void passwordIsHiddenIfTheMethodIsQuotedOrADatabaseHasItsName() {
        assertThat(RuleText.withoutSecrets("host ldap pam all \"ldap\"  ldapbindpasswd=first"))
                .startsWith("host ldap pam all reject")
                .doesNotContain("first");
        String harmless = "host radius secretary all scram-sha-256";
        assertThat(RuleText.withoutSecrets(harmless)).isEqualTo(harmless);
    }

    @Test
    void hostKeepsItsOwnRulesForTheOtherHosts() {
        String own =
                "host replication pgwatchdog 10.0.1.2/32 scram-sha-256   # pgwatchdog: for the standby on b";
        String other = own.replace("10.0.1.2", "10.0.0.2");
        String text = "host all guest all reject\n" + other + "\nhost all all all reject\n";

        assertThat(RuleText.keepingClusterHosts(text, own + "\n").lines())
                .containsExactly(
                        "host all guest all reject", own, other, "host all all all reject");
        assertThat(RuleText.keepingClusterHosts(text, text)).isEqualTo(text);
        assertThat(RuleText.operatorsRules(text))
                .containsExactly("host all guest all reject", "host all all all reject");
    }

    @Test
    void joiningHostGetsNoRuleForAFormerHost() {
        String present = "host all all 10.0.0.1/32 scram-sha-256   # pgwatchdog: for pgpool on a\n";
        String operators = "host all app 10.0.0.2/32 md5\n";
        String text = present + present.replace("10.0.0.1", "10.0.0.2") + operators;

        assertThat(RuleText.withoutFormerHosts(text, Set.of(InetAddress.ofLiteral("10.0.0.1"))))
                .isEqualTo(present + operators);
    }

    @Test
    void fileToWhichARuleRefersMustExist(@TempDir Path directory) throws IOException {
        Path hba = directory.resolve("pg_hba.conf");
        Files.writeString(directory.resolve("admins"), "");

        assertThat(RuleText.missingInclude(hba, "host all @admins all md5\ninclude_if_exists more"))
                .isEmpty();
        assertThat(RuleText.missingInclude(hba, "host all app,@staff all md5"))
                .contains(directory.resolve("staff"));
        assertThat(RuleText.missingInclude(hba, "include more"))
                .contains(directory.resolve("more"));
    }

    @Test
    void quotesAreRespected(@TempDir Path directory) {
        String own = "host all all 10.0.0.1/32 md5";
        assertThat(RuleText.shadows("host all \"all\" all reject", own)).isFalse();
        assertThat(RuleText.shadows("host \"my db\",all all all reject", own)).isTrue();
        assertThat(RuleText.rules("local  \"a  b\" all peer"))
                .containsExactly("local \"a  b\" all peer");
        assertThat(
                        RuleText.missingInclude(
                                directory.resolve("pg_hba.conf"), "local \"a @b\" @\"c d\" peer"))
                .contains(directory.resolve("c d"));
    }

    @Test
    void checksumIsThatOfEarlierReleases() {
        assertThat(RuleText.withoutSecrets(LDAP + "\"a  b\", c # d"))
                .endsWith(Confidential.checksum("[" + LDAP + "\"a b\", c]"));
    }
}
