package org.pgwatchdog.daemon.witness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.replication.epoch.FullCopy;

final class RecordRegistersTest {
    private static final String BASE =
            "p=2-5.a=2-5.v=3.primary=0.tli=1.standbys=1.replaced=.detached=";
    private static final String FIELDS =
            "confirmers=.epoch=3.exclusive=1.required=1-4096.start=0-0.superseded=1-2-1.synchronous=1.z=";

    @TempDir Path directory;

    @ParameterizedTest
    @ValueSource(ints = {100, 199, 200, 201, 1000})
    void theOtherNodeReadsFieldsOfAnyLength(int length) throws IOException {
        Registers store = new DirectoryRegisters(directory);
        FullCopy written =
                FullCopy.parse(
                                BASE
                                        + ".count=1.forked=.wal=77,1,4096,0\n"
                                        + FIELDS
                                        + "x".repeat(length - FIELDS.length()))
                        .orElseThrow();

        assertThat(new RecordRegisters("database").exchange(store, written)).isEqualTo(written);

        assertThat(new RecordRegisters("database").exchange(store, FullCopy.BLANK))
                .isEqualTo(written);
        assertThat(store.read("database").orElseThrow().text())
                .as("the form that earlier releases read")
                .matches(Pattern.quote("pgwatchdog-1." + BASE) + "\\.[0-9a-f-]{36}");
    }

    @Test
    void aRefusedProposalDoesNotChangeTheFields() throws IOException {
        Registers store = new DirectoryRegisters(directory);
        FullCopy written = FullCopy.parse(BASE + "\n" + FIELDS).orElseThrow();
        new RecordRegisters("database").exchange(store, written);

        FullCopy late =
                FullCopy.parse(BASE.replace("2-5", "1-5") + "\n" + FIELDS + "late").orElseThrow();

        assertThat(new RecordRegisters("database").exchange(store, late)).isEqualTo(written);
    }
}
