package org.pgwatchdog.replication.hba;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.replication.hba.HbaFile.Dialect;

class HbaFileTest {
    @TempDir Path directory;

    @Test
    void fileAsAnEditorSavesItHasTheSameRules() throws IOException {
        String saved =
                "# rules\r\n\r\n\thost\tshop, \\\r\n  stock  ann,bob  10.0.0.0/8\\\r\n md5# note\r\n"
                        + "host all all 10.1.0.0   255.255.0.0 reject";

        assertThat(lines(saved))
                .containsExactly(
                        "host shop,stock ann,bob 10.0.0.0/8 md5",
                        "host all all 10.1.0.0 255.255.0.0 reject");
    }

    @ParameterizedTest
    @CsvSource({
        "host all ann 10.0.0.0/8 md6, unknown authentication method md6",
        "local all ann peer, unknown authentication method peer",
        "host all ann 10.0.0.0/88 md5, invalid address",
        "host all ann 10.0.0.1 md5, ends before",
        "host all ann all md5 trust, name=value",
        "hots all ann all md5, unknown connection type"
    })
    void oneInvalidLineKeepsPgpoolFromLoadingItsRules(String line, String error) {
        String valid =
                "host all all 10.0.0.0 255.0.0.0 md5\nhost all all fe80::%eth0/64 pam pamservice=x\n";
        Path file = Path.of("pool_hba.conf");

        assertThat(HbaFile.parse(HbaFile.Dialect.PGPOOL, file, valid).poolError()).isEmpty();
        assertThat(
                        HbaFile.parse(HbaFile.Dialect.PGPOOL, file, valid + line)
                                .poolError()
                                .orElseThrow())
                .contains("line 3", error);
    }

    @Test
    void quotesTakeTheMeaningFromAKeyword() throws IOException {
        String line = "host \"all\",\"a #,b\" \"+x\",\"@y\",\"q\"\"r\" \"all\" md5";

        assertThat(lines(line)).containsExactly(line);
    }

    @Test
    void continuedCommentHidesTheNextLine() throws IOException {
        assertThat(lines("# old \\\nhost all all all trust\nlocal all all peer\n"))
                .containsExactly("local all all peer");
    }

    @Test
    void listsAndIncludedFilesAreExpandedInPlace() throws IOException {
        Files.createDirectory(directory.resolve("more"));
        Files.writeString(directory.resolve("staff"), "ann, bob # two\r\n@more/guests\r\n");
        Files.writeString(directory.resolve("more/guests"), "\"c d\"");
        Files.writeString(directory.resolve("more/2.conf"), "host b all all md5");
        Files.writeString(directory.resolve("more/1.conf"), "host a @guests all md5");
        Files.writeString(directory.resolve("more/.0.conf"), "host all all all trust");

        assertThat(lines("include_if_exists none\ninclude_dir more\nhost c @staff,eve all md5"))
                .containsExactly(
                        "host a \"c d\" all md5",
                        "host b all all md5",
                        "host c ann,bob,\"c d\",eve all md5");
    }

    @Test
    void errorsNameTheirCause() {
        assertThatThrownBy(() -> lines("\nhost all all 10.0.0.1 md5"))
                .hasMessageEndingWith("line 2 ends before the authentication method");
        assertThatThrownBy(() -> lines("\ufeff# rules")).hasMessageContaining("byte order mark");
        assertThatThrownBy(() -> lines("host all @none all md5"))
                .hasMessageEndingWith("none does not exist");
        assertThatThrownBy(() -> lines("include pg_hba.conf")).hasMessageContaining("nested");
    }

    @Test
    void onlyPostgres14AndLaterContinueLines() {
        String text = "# old \\\nhost all all all trust";
        assertThat(HbaFile.rulesIn(Dialect.ofPostgres(14), text)).isEmpty();
        assertThat(HbaFile.rulesIn(Dialect.ofPostgres(13), text)).hasSize(1);
        assertThat(HbaFile.rulesIn(Dialect.PGPOOL, text)).hasSize(1);
    }

    @Test
    void pgpoolHasNoIncludesAndNoGssEncryption() {
        for (String line : List.of("include_if_exists more", "hostnogssenc all all all md5")) {
            assertThatThrownBy(HbaFile.parse(Dialect.PGPOOL, directory, line)::rulesOrThrow)
                    .hasMessageContaining("unknown connection type");
        }
    }

    @Test
    void readingIsLimited() throws IOException {
        Files.writeString(directory.resolve("large"), "#".repeat(6 << 20));
        assertThatThrownBy(() -> lines("include large\n".repeat(3)))
                .hasMessageContaining("larger than");
        assertThatThrownBy(() -> lines("include pg_hba.conf\n".repeat(20)))
                .hasMessageContaining("nested");
    }

    private List<String> lines(String text) throws IOException {
        Path file = Files.writeString(directory.resolve("pg_hba.conf"), text);
        return HbaFile.read(Dialect.POSTGRESQL, file).rulesOrThrow().stream()
                .map(HbaRule::line)
                .toList();
    }
}
