package org.pgwatchdog.daemon.servicefiles;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PoolPasswordsTest {
    @TempDir private Path directory;

    private PoolPasswords file(String text, String key) {
        return new PoolPasswords(text, Optional.of(directory.resolve(key)));
    }

    @Test
    void encryptedEntryIsTheSameUnderEachHostsOwnKey() throws IOException {
        Files.writeString(directory.resolve("b"), "the key of host b\n");
        String entry = PoolPasswords.entryFor("p:w\\é", true);

        PoolPasswords first = file("", "a").with("app", Optional.of(entry));
        PoolPasswords second = file("", "b").with("app", Optional.of(first.entries().get("app")));

        assertThat(second.text()).startsWith("app:AES").isNotEqualTo(first.text());
        assertThat(second.entries()).containsExactly(Map.entry("app", entry));
        assertThat(directory.resolve("b")).hasContent("the key of host b");
        assertThat(
                        PosixFilePermissions.toString(
                                Files.getPosixFilePermissions(directory.resolve("a"))))
                .isEqualTo("rw-------");
    }

    @Test
    void passwordOfAMappedUserIsEncryptedAgainToo() throws IOException {
        String entry = "TEXTfront:AESname:" + PoolPasswords.entryFor("back", true);

        PoolPasswords written = file("", "a").with("app", Optional.of(entry));

        assertThat(written.text()).startsWith("app:TEXTfront:AESname:AES").doesNotContain(entry);
        assertThat(written.entries()).containsEntry("app", entry);
    }

    @Test
    void onlyTheLinesOfTheUserChange() throws IOException {
        PoolPasswords before =
                file("# note\npgwatchdog:md5x\na\\:b:TEXTold\nc:TEXTc\na\\:b:TEXTolder", "a");

        assertThat(before.entries()).containsOnlyKeys("a:b", "c").containsEntry("a:b", "TEXTold");
        assertThat(before.with("a:b", Optional.of(PoolPasswords.entryFor("n:\\", false))).text())
                .isEqualTo("# note\npgwatchdog:md5x\na\\:b:TEXTn\\:\\\\\nc:TEXTc\n");
        assertThat(before.with("a:b", Optional.empty()).text())
                .isEqualTo("# note\npgwatchdog:md5x\nc:TEXTc\n");
    }

    @Test
    void missingKeyIsNotCreatedBesideEncryptedEntries() {
        assertThatIOException()
                .isThrownBy(() ->
                        file("old:AESIzlD2y7/y5p03NBNxW6Myg==\n", "a").requireChangeable(true))
                .withMessageContaining("PGPOOLKEYFILE");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"app:TEXTa\r\n", "\uFEFFapp:TEXTa\n", "app:AESIzlD2y7/y5p03NBNxW6Myg==\n"})
    void entryThatPgpoolCannotUseDoesNotTravel(String text) throws IOException {
        Map.Entry<String, String> entry = file(text, "a").entries().entrySet().iterator().next();

        assertThatIOException()
                .isThrownBy(() -> PoolPasswords.requirePortable(entry.getKey(), entry.getValue()))
                .withMessageContaining("the pool_passwd entry of");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "no\u00A0break",
                "mu\u0308ller",
                "m²",
                "soft\u00ADhyphen",
                "zero\u200Bwidth",
                "md50123456789abcdef0123456789abcdef",
                "SCRAM-SHA-256$4096:c2FsdA==$c3RvcmVk:c2VydmVy"
            })
    void passwordThatPostgresWouldStoreDifferentlyIsRefused(String password) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PoolPasswords.requireUsable(password));
    }

    @ParameterizedTest
    @ValueSource(strings = {"pässwörd €", "пароль", "密码", "md5abc", "AESabc"})
    void otherPasswordsAreAccepted(String password) {
        assertThat(PoolPasswords.entryFor(password, false)).isEqualTo("TEXT" + password);
    }

    @Test
    void longestPasswordFitsIntoAFieldOfPgpool() throws IOException {
        String line =
                file("", "a")
                        .with("u", Optional.of(PoolPasswords.entryFor("x".repeat(79), true)))
                        .text()
                        .strip();

        assertThat(line.length() - "u:".length()).isLessThanOrEqualTo(128);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PoolPasswords.entryFor("x".repeat(80), true));
    }
}
