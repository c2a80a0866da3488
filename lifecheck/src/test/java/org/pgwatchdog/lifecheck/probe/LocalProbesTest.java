package org.pgwatchdog.lifecheck.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.lifecheck.LocalPgpoolSettings;
import org.pgwatchdog.lifecheck.TrustedServerSettings;
import org.pgwatchdog.lifecheck.detect.PortSight;
import org.pgwatchdog.lifecheck.detect.ProcessSight;

@Tag("slow")
class LocalProbesTest {
    private static final Duration LIMIT = Duration.ofMillis(300);

    @TempDir private Path directory;

    @Test
    void processIsFoundByItsPidFileAndMissedWhenKilled() throws Exception {
        Path file = directory.resolve("pgpool.pid");
        LocalPgpoolProbe probe = probe(file, 0);
        assertThat(probe.process()).isInstanceOf(ProcessSight.NoPid.class);
        Files.writeString(file, "");
        assertThat(probe.process()).isInstanceOf(ProcessSight.NoPid.class);
        Process process = new ProcessBuilder("sleep", "60").start();
        try {
            Files.writeString(file, process.pid() + "\n");
            assertThat(probe.process()).isEqualTo(new ProcessSight.Running(process.pid()));
        } finally {
            process.destroyForcibly().waitFor();
        }
        assertThat(probe.process()).isEqualTo(new ProcessSight.Gone(process.pid()));
        assertThat(probe.port()).isEqualTo(PortSight.NOT_WATCHED);
    }

    @Test
    void pidFileOfANativePgpoolEndsInANul() throws IOException {
        long pid = ProcessHandle.current().pid();
        Path file = Files.writeString(directory.resolve("native.pid"), pid + "\0");
        assertThat(probe(file, 0).process()).isEqualTo(new ProcessSight.Running(pid));
    }

    /// In a container, a thread of the daemon can have the ID that Pgpool-II has on the host.
    @Test
    void threadWithTheSameIdIsNotPgpool() throws IOException {
        long thread =
                Long.parseLong(Path.of("/proc/thread-self").toRealPath().getFileName().toString());
        Path file = Files.writeString(directory.resolve("pgpool.pid"), thread + "\0");

        assertThat(probe(file, 0).process()).isEqualTo(new ProcessSight.Gone(thread));
    }

    /// Either the ID has been reused, or the clock has been set forward.
    @ParameterizedTest
    @CsvSource({"backup, false", "pgpool, true"})
    void processThatIsNewerThanThePidFileIsJudgedByItsName(String name, boolean isPgpool)
            throws Exception {
        Path program = Files.createSymbolicLink(directory.resolve(name), Path.of("/bin/sh"));
        Process process = new ProcessBuilder(program.toString(), "-c", "echo; read line").start();
        try {
            assertThat(process.getInputStream().read()).isEqualTo('\n');
            Path file = Files.writeString(directory.resolve("pgpool.pid"), process.pid() + "\0");
            Files.setLastModifiedTime(file, FileTime.fromMillis(0));

            assertThat(probe(file, 0).process() instanceof ProcessSight.Running)
                    .isEqualTo(isPgpool);
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void pgpoolOutlivesItsPidFile() throws Exception {
        Path program = Files.createSymbolicLink(directory.resolve("pgpool"), Path.of("/bin/sh"));
        Process process = new ProcessBuilder(program.toString(), "-c", "echo; read line").start();
        Path file = Files.writeString(directory.resolve("pgpool.pid"), process.pid() + "\0");
        try {
            assertThat(process.getInputStream().read()).isEqualTo('\n');
            assertThat(probe(file, 0).process()).isEqualTo(new ProcessSight.Running(process.pid()));
            Files.delete(file);
            assertThat(probe(file, 0).process()).isEqualTo(new ProcessSight.Running(process.pid()));
        } finally {
            process.destroyForcibly().waitFor();
        }
        assertThat(probe(file, 0).process()).isInstanceOf(ProcessSight.NoPid.class);
    }

    @Test
    void zombieCountsAsGone() throws Exception {
        // The inner shell ends at once; sleep, which took its parent's place, never waits for it.
        Path file = directory.resolve("zombie.pid");
        Process parent =
                new ProcessBuilder("sh", "-c", "sh -c 'echo $$ >" + file + "' & exec sleep 60")
                        .start();
        try {
            LocalPgpoolProbe probe = probe(file, 0);
            await().until(() -> probe.process() instanceof ProcessSight.Gone);
        } finally {
            parent.destroyForcibly().waitFor();
        }
    }

    @ParameterizedTest
    @CsvSource({"hello", "-5", "0", "12x", "99999999999999"})
    void nonsenseInThePidFileIsNoPid(String text) throws IOException {
        Path file = Files.writeString(directory.resolve("pid"), text);
        assertThat(probe(file, 0).process()).isInstanceOf(ProcessSight.NoPid.class);
    }

    @Test
    void portIsSeenOpenAndRefused() throws IOException {
        int port;
        try (ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            port = server.getLocalPort();
            assertThat(probe(directory, port).port()).isEqualTo(PortSight.ACCEPTED);
        }
        assertThat(probe(directory, port).port()).isEqualTo(PortSight.REFUSED);
    }

    @ParameterizedTest
    @CsvSource({
        "ping -c3 %h,      ping -c3 srv",
        "a %% b %x c %h%h, a % b  c srvsrv",
        "trailing %,       'trailing '",
    })
    void commandIsExpandedAsNatively(String template, String expected) {
        assertThat(ShellCommand.expand(template, "srv")).isEqualTo(expected);
    }

    @Test
    void commandDecidesByItsExitStatus() {
        assertThat(ask("test %h = srv").answered()).isTrue();
        assertThat(ask("exit 3")).isEqualTo(new ProbeOutcome.Failed("exit status 3"));
        assertThat(ask("head -c 1000000 /dev/zero").answered()).isTrue();
        assertThat(ask("read line || exit 4")).isEqualTo(new ProbeOutcome.Failed("exit status 4"));
    }

    @Test
    void commandThatHangsIsKilledWithItsChildren() throws IOException {
        Path file = directory.resolve("child");
        assertThat(ask("sleep 60 & echo $! >" + file + "; wait", LIMIT))
                .isEqualTo(new ProbeOutcome.Failed("timed out after 300 ms"));
        long child = Long.parseLong(Files.readString(file).strip());
        await().until(() ->
                ProcessHandle.of(child).isEmpty()
                        || probe(file, 0).process() instanceof ProcessSight.Gone);
    }

    /// As `ping` does while the name servers fail, or if the name's first address does not work.
    @Test
    void commandThatFailsWithTheNameIsAskedWithItsAddresses() {
        TrustedServerSettings settings =
                new TrustedServerSettings(
                        List.of("localhost"),
                        Optional.of("test %h = 127.0.0.1"),
                        Duration.ofSeconds(5));
        assertThat(new PingProbe(settings).ask("localhost").answered()).isTrue();
    }

    @Test
    void loopbackAnswersAnEcho() {
        PingProbe probe =
                new PingProbe(
                        new TrustedServerSettings(
                                List.of("127.0.0.1"), Optional.empty(), Duration.ofSeconds(5)));
        System.out.println("trusted servers: ICMP of our own = " + PingProbe.maySendIcmp());
        assertThat(probe.ask("127.0.0.1").answered()).isTrue();
        assertThat(probe.ask("no-such-host.invalid").answered()).isFalse();
    }

    @Test
    void greetingTakesAServerThatSpeaksForAlive() throws Exception {
        assertThat(greet('N').answered()).isTrue();
        assertThat(greet('S').answered()).isTrue();
        assertThat(greet('x').answered()).isFalse();
    }

    @Test
    void greetingOfAStoppedServerEndsInTime() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            assertThat(new GreetingProbe(LIMIT).ask(node(server.getLocalPort())).answered())
                    .isFalse();
        }
    }

    @Test
    void aHostThatSaysThatNobodyListensIsThere() throws IOException {
        int closed;
        try (ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            closed = server.getLocalPort();
            assertThat(new GreetingProbe(LIMIT).seek(node(closed)).answered()).isFalse();
        }
        assertThat(new GreetingProbe(LIMIT).seek(node(closed)).answered()).isTrue();
        assertThat(new GreetingProbe(LIMIT).ask(node(closed)).answered()).isFalse();
    }

    private static ProbeOutcome greet(char answer) throws Exception {
        try (ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Thread thread =
                    Thread.startVirtualThread(() -> {
                        try (Socket client = server.accept()) {
                            client.getInputStream().readNBytes(8);
                            client.getOutputStream().write(answer);
                        } catch (IOException e) {
                            throw new java.io.UncheckedIOException(e);
                        }
                    });
            ProbeOutcome outcome =
                    new GreetingProbe(Duration.ofSeconds(5)).ask(node(server.getLocalPort()));
            thread.join();
            return outcome;
        }
    }

    /// One that is only busy still answers over PCP.
    @Test
    void aPgpoolHangsIfNeitherOfItsPortsAnswers() throws IOException {
        try (ServerSocket clients = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            int pcp;
            try (ServerSocket tools = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
                pcp = tools.getLocalPort();
                assertThat(hangs(clients.getLocalPort(), pcp)).isTrue();
            }
            assertThat(hangs(clients.getLocalPort(), pcp)).isFalse();
        }
    }

    /// Without a login, pgpool logs an error for each question.
    @Test
    void whoHasALoginForPcpAsksWithIt() throws IOException {
        try (ServerSocket clients = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                ServerSocket tools = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            LocalPgpoolSettings local = local(clients.getLocalPort(), tools.getLocalPort());
            assertThat(new LocalPgpoolProbe(local.askedBy(() -> false)).hangs()).isFalse();
            assertThat(new LocalPgpoolProbe(local.askedBy(() -> true)).hangs()).isTrue();
            tools.setSoTimeout(1);
            assertThatThrownBy(tools::accept).isInstanceOf(SocketTimeoutException.class);
        }
    }

    /// It would log each handshake that does not follow.
    @Test
    void aPgpoolThatOffersTlsIsNotAskedForItAgain() throws IOException {
        try (Listener clients = Listener.greeting("S")) {
            LocalPgpoolProbe probe = new LocalPgpoolProbe(local(clients.port(), 1));
            assertThat(probe.hangs()).isFalse();
            assertThat(probe.hangs()).isFalse();
            assertThat(clients.requests).hasSize(2);
            assertThat(clients.requests.getFirst()).isEqualTo(GreetingProbe.SSL_REQUEST);
            assertThat(clients.requests.getLast()).isNotEqualTo(GreetingProbe.SSL_REQUEST);
        }
    }

    private static boolean hangs(int port, int pcpPort) {
        return new LocalPgpoolProbe(local(port, pcpPort)).hangs();
    }

    private static LocalPgpoolSettings local(int port, int pcpPort) {
        return new LocalPgpoolSettings(
                true, Optional.empty(), "127.0.0.1", port, pcpPort, Duration.ofMillis(100));
    }

    private static NodeAddress node(int port) {
        return new NodeAddress(NodeId.of(1), "127.0.0.1", 9000, port);
    }

    private ProbeOutcome ask(String command) {
        return ask(command, Duration.ofSeconds(30));
    }

    private ProbeOutcome ask(String command, Duration limit) {
        return new PingProbe(new TrustedServerSettings(List.of("srv"), Optional.of(command), limit))
                .ask("srv");
    }

    private static LocalPgpoolProbe probe(Path file, int port) {
        return new LocalPgpoolProbe(
                new LocalPgpoolSettings(
                        true, Optional.of(file), "127.0.0.1", port, Duration.ofMillis(100)));
    }
}
