package org.pgwatchdog.simulator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A seed gives the same run in another JVM, where hash codes and the order of `Set.of` and `Map.of` differ.
@Tag("slow")
@Tag("night")
final class RepeatabilityTest {
    @Test
    void anotherJvmRepeatsEachRun() throws IOException {
        Process other =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "--add-opens=java.base/java.lang=ALL-UNNAMED",
                                "-XX:+EnableDynamicAgentLoading",
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-Duser.language=en",
                                "-cp",
                                System.getProperty("java.class.path"),
                                RepeatabilityTest.class.getName())
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        try (var output = other.inputReader()) {
            assertThat(output.lines().toList()).hasSizeGreaterThan(500).isEqualTo(stories());
        } finally {
            other.destroy();
        }
    }

    static void main() {
        stories().forEach(System.out::println);
    }

    private static List<String> stories() {
        var wal = World.withWalFaults(2, Mutant.NONE);
        var pair = World.joint(3, Mutant.NONE);
        var unrecorded = new World(4, Mutant.NONE);
        var sites = MemberRun.world(5, Mutant.NONE);
        assertThat(
                        Stream.of(
                                new JointRun(wal).run(),
                                new JointRun(pair).run(),
                                unrecorded.run(),
                                new SiteRun(sites).withFaults()))
                .allSatisfy(complaint -> assertThat(complaint).isEmpty());
        return Stream.of(wal, pair, unrecorded, sites)
                .flatMap(world -> world.story.stream())
                .flatMap(String::lines)
                .toList();
    }
}
