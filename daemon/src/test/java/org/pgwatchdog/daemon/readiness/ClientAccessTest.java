package org.pgwatchdog.daemon.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.daemon.failover.OrderJson;

final class ClientAccessTest {
    private static final String RULES =
            "local all all trust\nhost all all 10.0.0.0/16 md5 # clients\n";
    private final Path directory;

    ClientAccessTest(@TempDir Path directory) {
        this.directory = directory;
    }

    private ClientAccess pool(String rules, String passwords) throws IOException {
        return ClientAccess.read(
                true,
                Optional.of(Files.writeString(directory.resolve("pool_hba.conf"), rules)),
                Optional.of(Files.writeString(directory.resolve("pool_passwd"), passwords)),
                Optional.empty());
    }

    @Test
    void onlyAMissingOrDifferentPasswordLocksOut() throws IOException {
        ClientAccess leader = pool(RULES, "app:TEXTa\\:b\n");
        assertThat(
                        pool(RULES, "more:TEXTc\napp:md5" + Digests.of("MD5", "a:bapp"))
                                .lockouts(leader, 1))
                .isEmpty();
        assertThat(leader.withoutPasswords().passwords()).containsEntry("app", "");
        assertThat(leader.withoutPasswords().lockouts(leader, 1)).isEmpty();
        for (String entries : List.of("", "app:TEXTother", "app:AESwithoutAKey")) {
            assertThat(pool(RULES, entries).lockouts(leader, 1)).as(entries).hasSize(1);
        }
    }

    @Test
    void onlyRulesThatRefuseAClientLockOut() throws IOException {
        ClientAccess leader = pool(RULES, "");
        for (String rules :
                List.of(
                        "host all all 10.0.0.0 255.0.0.0 md5",
                        RULES + "host all all all reject",
                        "host \"my db\",all all 10.0.0.0/8 md5",
                        "host all @staff all md5",
                        "host a b 999.1/999 x.y\n" + RULES)) {
            assertThat(pool(rules, "").lockouts(leader, 1)).as(rules).isEmpty();
        }
        for (String rules :
                List.of(
                        "",
                        "hostssl all all all md5",
                        "host shop all all md5",
                        "host sameuser all all md5",
                        "host all \"all\" all md5",
                        "host all +staff,all all md5",
                        "host \"my db\" all 10.0.0.0/8 reject\n" + RULES,
                        "host all app 10.0.3.0/24 reject\n" + RULES)) {
            assertThat(pool(rules, "").lockouts(leader, 1)).as(rules).hasSize(1);
        }
    }

    /// The second column is what commit 71647594 sends for the first.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    host "shop", stock jörg,@staff 10.0.0.0 255.0.0.0 md5 | host shop,stock jörg,@staff 10.0.0.0/8 md5 | true
                    host replication +staff,ann ::/0 ldap ldapserver=a    | host replication +staff,ann ::/0 ldap      | true
                    host all "all" all md5                                | host all all all md5                       | false
                    host "my db" all all md5                              | host my db all all                         | false
                    """)
    void sameFileOnAnEarlierReleaseIsNoDifference(String line, String sent, boolean isUnchanged)
            throws IOException {
        ClientAccess current = pool(line, "");
        ClientAccess earlier =
                OrderJson.read(
                        JsonParser.parseString(
                                "{\"tls\":true,\"rules\":[\"" + sent + "\"],\"passwords\":{}}"),
                        ClientAccess.class);

        assertThat(current.rules().equals(earlier.rules())).isEqualTo(isUnchanged);
        assertThat(current.lockouts(earlier, 1)).isEmpty();
        assertThat(earlier.lockouts(current, 1)).isEmpty();
        assertThat(earlier.lockouts(pool("host all all 10.0.0.0/8 md5", ""), 1).isEmpty())
                .isEqualTo(sent.equals("host all all all md5"));
    }
}
