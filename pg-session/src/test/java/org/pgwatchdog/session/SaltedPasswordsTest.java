package org.pgwatchdog.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class SaltedPasswordsTest {
    @BeforeAll
    static void install() {
        SaltedPasswords.install();
        SaltedPasswords.install();
    }

    @Test
    void keyIsComputedOnceForEachPasswordSaltAndIterationCount() throws Exception {
        for (PBEKeySpec spec :
                new PBEKeySpec[] {
                    spec("a", "salt", 2), spec("b", "salt", 2),
                    spec("a", "other", 2), spec("a", "salt", 3)
                }) {
            SecretKey expected =
                    SecretKeyFactory.getInstance(SaltedPasswords.ALGORITHM, "SunJCE")
                            .generateSecret(spec);
            SecretKey first = duringLogin(spec);
            assertThat(first.getEncoded()).isEqualTo(expected.getEncoded());
            assertThat(duringLogin(spec)).isSameAs(first);
        }
    }

    @Test
    void nothingIsCachedOutsideALogin() throws Exception {
        PBEKeySpec spec = spec("c", "salt", 2);
        assertThat(derive(spec)).isNotSameAs(derive(spec));
    }

    @Test
    void serverThatInventsSaltsDoesNotFillTheMemory() throws Exception {
        for (int salt = 0; salt < 3 * SaltedPasswords.ENTRIES_MAX; salt++) {
            duringLogin(spec("d", "salt" + salt, 1));
        }
        assertThat(SaltedPasswords.entries()).isBetween(1, SaltedPasswords.ENTRIES_MAX);
    }

    private static PBEKeySpec spec(String password, String salt, int iterations) {
        return new PBEKeySpec(
                password.toCharArray(), salt.getBytes(StandardCharsets.UTF_8), iterations, 256);
    }

    private static SecretKey duringLogin(PBEKeySpec spec) throws GeneralSecurityException {
        return ScopedValue.where(LoginSockets.CURRENT, new LoginSockets()).call(() -> derive(spec));
    }

    private static SecretKey derive(PBEKeySpec spec) throws GeneralSecurityException {
        return SecretKeyFactory.getInstance(SaltedPasswords.ALGORITHM).generateSecret(spec);
    }
}
