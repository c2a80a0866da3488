package org.pgwatchdog.daemon.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
                        "host a b 999.1/999 x.y\n" + RULES)) {
            assertThat(pool(rules, "").lockouts(leader, 1)).as(rules).isEmpty();
        }
        for (String rules :
                List.of(
                        "",
                        "hostssl all all all md5",
                        "host shop all all md5",
                        "host all app 10.0.3.0/24 reject\n" + RULES)) {
            assertThat(pool(rules, "").lockouts(leader, 1)).as(rules).hasSize(1);
        }
    }
}
