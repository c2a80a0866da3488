package org.pgwatchdog.daemon.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.command.Account;

class ConfigurationTrustTest {
    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "port = 9999, false",
                "include 'owned', true",
                "include 'theirs/missing', true",
                "wd_authkey = 'file:owned', false",
                "wd_authkey = 'file:theirs/missing', true",
                "pool_passwd = 'owned', false",
                "pool_passwd = 'theirs/missing', true"
            })
    void filesThatTheConfigurationNamesCount(String line, boolean isOpen) throws IOException {
        assumeTrue(Account.isProcessRoot(), "only root can become another user");
        Account user = Account.named("nobody").orElseThrow();
        Files.setAttribute(
                Files.createDirectory(directory.resolve("theirs")), "unix:uid", user.uid());
        Files.setAttribute(Files.createFile(directory.resolve("owned")), "unix:uid", user.uid());
        Path file = Files.writeString(directory.resolve("pgpool.conf"), line + "\n");

        assertThat(ConfigurationTrust.isOpenTo(user, List.of(file))).isEqualTo(isOpen);
    }
}
