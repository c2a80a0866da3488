package org.pgwatchdog.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlClient;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.session.testing.FreePorts;
import org.pgwatchdog.tools.doctor.DaemonChecks;

/// A running service finds the tools, and makes the checks of `doctor` with them.
@Tag("slow")
final class DoctorDaemonTest {
    @TempDir Path directory;

    private final int port = FreePorts.next();

    @Test
    void doctorsChecksAreMadeInsideForTheFilesThatTheDaemonReads() throws Exception {
        Path file = configuration();
        try (StartedDaemons daemons = new StartedDaemons()) {
            daemons.start(file, OptionalInt.of(0), directory);
            ControlAnswer answer = examine(DaemonChecks.absolute(List.of(file)));
            assertThat(answer.done()).as(answer.text()).isTrue();
            assertThat(answer.data().toString())
                    .contains("\"own-ports\"", "the running daemon listens on");
            assertThat(examine(List.of("/x")).text()).contains("reads other files");
        }
    }

    /// Listing a FIFO blocks in the kernel and ignores interrupts, like any access to a hard NFS mount that is down.
    @Test
    void aHangingWitnessDirectoryCostsALimitedNumberOfThreads() throws Exception {
        Path witness = Files.createDirectory(directory.resolve("witness"));
        Path fifo = witness.resolve("trial-doctor-0");
        assertThat(new ProcessBuilder("mkfifo", fifo.toString()).start().waitFor()).isZero();
        Path file =
                Files.write(
                        configuration(),
                        List.of(
                                "hostname1 = '127.0.0.1'",
                                "wd_port1 = " + FreePorts.next(),
                                "pgpool_port1 = " + FreePorts.next(),
                                "heartbeat_hostname1 = '127.0.0.1'",
                                "heartbeat_port1 = " + FreePorts.next(),
                                "witness_store = '" + witness + "'"),
                        StandardOpenOption.APPEND);
        var doctor =
                new ControlRequest.Doctor(
                        DaemonChecks.absolute(List.of(file)), false, Duration.ofMillis(50));
        try (StartedDaemons daemons = new StartedDaemons()) {
            daemons.start(file, OptionalInt.of(0), directory);
            String findings = "";
            for (int run = 0; run < 40; run++) {
                findings = String.valueOf(ask(doctor).data());
            }

            assertThat(findings).contains("still hangs in earlier runs");
            assertThat(Thread.getAllStackTraces().keySet())
                    .filteredOn(thread -> thread.getName().equals("doctor-witness-store"))
                    .hasSizeBetween(1, 32);
            assertThat(ask(new ControlRequest.Status()).done()).isTrue();
        } finally {
            try (var _ =
                    FileChannel.open(fifo, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                Files.delete(fifo);
            }
        }
    }

    private ControlAnswer examine(List<String> files) throws IOException {
        return ask(new ControlRequest.Doctor(files, false, Duration.ofSeconds(9)));
    }

    private ControlAnswer ask(ControlRequest request) throws IOException {
        return ControlClient.exchange(
                directory.resolve(".s.PGWATCHDOG." + port), request, Duration.ofSeconds(30));
    }

    private Path configuration() throws IOException {
        return Files.write(
                directory.resolve("pgpool.conf"),
                List.of(
                        "hostname0 = '127.0.0.1'",
                        "wd_port0 = " + port,
                        "pgpool_port0 = " + FreePorts.next(),
                        "heartbeat_hostname0 = '127.0.0.1'",
                        "heartbeat_port0 = " + FreePorts.next(),
                        "wd_ipc_socket_dir = '" + directory + "'",
                        "local_pgpool = off",
                        "delegate_ip = '127.0.0.100'",
                        "if_up_cmd = '/bin/true $_IP_$'",
                        "if_down_cmd = '/bin/true $_IP_$'",
                        "arping_cmd = ''"));
    }
}
