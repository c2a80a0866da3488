package org.pgwatchdog.tools.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DemoDirectoryTest {
    @TempDir private Path place;

    @Test
    void passesOverPlacesThatWillNotDo() throws Exception {
        Path file = Files.createFile(place.resolve("file"));
        Path blank = Files.createDirectory(place.resolve("with blank"));
        Path deep = Files.createDirectories(place.resolve("d".repeat(60)));
        Path fit = Path.of(System.getProperty("java.io.tmpdir"));

        Path made;
        try (DemoDirectory directory =
                DemoDirectory.create(
                        OrdinaryUser.find(),
                        List.of(place.resolve("none"), file, blank, deep, fit))) {
            made = directory.path();
            assertThat(made).hasParent(fit).isEmptyDirectory();
            Files.createDirectories(made.resolve("a/b"));
            Files.writeString(made.resolve("a/b/c"), "left by a node");
            Files.createSymbolicLink(made.resolve("a/link"), fit);
        }
        assertThat(made).doesNotExist();
        assertThat(fit).exists();
        assertThat(blank).isEmptyDirectory();
        assertThat(deep).isEmptyDirectory();
    }

    @Test
    void saysWhyNoPlaceWillDo() {
        assertThatThrownBy(() ->
                        DemoDirectory.create(
                                OrdinaryUser.find(),
                                List.of(
                                        place.resolve("none"),
                                        Files.createDirectory(place.resolve("with blank")))))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("set TMPDIR")
                .hasMessageContaining(place.resolve("none") + ": not a directory that")
                .hasMessageContaining("with blank: the path is too long, or has characters");
    }
}
