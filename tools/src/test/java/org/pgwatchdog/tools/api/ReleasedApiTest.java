package org.pgwatchdog.tools.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Programs that use the exported classes of a release still compile and link.
@Tag("slow") // The quick build puts its classes elsewhere.
final class ReleasedApiTest {
    @ParameterizedTest
    @ValueSource(strings = {"0.2.0", "0.3.0"})
    void nothingThatWasReleasedHasChanged(String release) throws IOException {
        Map<String, SortedSet<String>> current = ExportedApi.of(Path.of(".."));
        List<String> lines =
                Files.readAllLines(Path.of("src/test/resources/api", release + ".txt"));
        List<String> lost = new ArrayList<>();
        String type = "";
        for (String line : lines) {
            if (!line.startsWith(" ")) {
                type = line;
            } else if (!current.containsKey(type) || !current.get(type).contains(line.strip())) {
                lost.add(type + ":" + line);
            }
        }
        assertThat(lines).hasSizeGreaterThan(1000);
        assertThat(lost).as("what release %s has promised", release).isEmpty();
    }

    @Test
    void noTypeIsExportedUnlessThatIsIntended() throws IOException {
        Set<String> added = new TreeSet<>(ExportedApi.of(Path.of("..")).keySet());
        Files.readAllLines(Path.of("src/test/resources/api/0.3.0.txt")).forEach(added::remove);

        assertThat(added)
                .as("types in exported packages since the last release")
                .containsExactlyInAnyOrderElementsOf(
                        Files.readAllLines(Path.of("src/test/resources/api/unreleased.txt")));
    }

    @Test
    void theExampleForOtherProgramsCompiles(@TempDir Path directory) throws IOException {
        String page = Files.readString(Path.of("../docs/development/library.md"));
        Path source =
                Files.writeString(
                        directory.resolve("CountBackends.java"),
                        page.substring(page.indexOf("import "), page.lastIndexOf("```")));
        var errors = new ByteArrayOutputStream();

        int status =
                ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                errors,
                                "-proc:none",
                                "-cp",
                                System.getProperty("java.class.path"),
                                source.toString());

        assertThat(status).as(errors.toString(StandardCharsets.UTF_8)).isZero();
    }

    @Test
    void aFurtherComponentIsNoticedEvenIfTheOldConstructorRemains() throws IOException {
        assertThat(lost(Before.class, After.class)).containsExactly("components [first]");
    }

    @Test
    void aFurtherMethodIsNoticedOnlyIfItIsAbstract() throws IOException {
        assertThat(lost(Runnable.class, WithDefault.class)).isEmpty();
        assertThat(lost(Runnable.class, WithAbstract.class))
                .containsExactly("subtypes must implement [run]");
    }

    private static Set<String> lost(Class<?> before, Class<?> after) throws IOException {
        Set<String> facts = factsOf(before);
        facts.removeAll(factsOf(after));
        return facts;
    }

    private static Set<String> factsOf(Class<?> type) throws IOException {
        try (InputStream file =
                type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            return ExportedApi.factsOf(ClassFile.of().parse(file.readAllBytes()));
        }
    }

    public record Before(int first) {}

    public record After(int first, int second) {
        public After(int first) {
            this(first, 0);
        }
    }

    interface WithDefault {
        void run();

        default void stop() {}
    }

    interface WithAbstract {
        void run();

        void stop();
    }
}
