package org.pgwatchdog.tools.demo;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// One PostgreSQL server of the demonstration, on loopback.
final class DemoServer {
    private static final long COMMAND_SECONDS = 120;
    private static final int SHOWN_LINES = 5;

    private final OrdinaryUser user;
    private final Path programs;
    private final Path directory;
    private final Path home;
    private final int id;
    private final int port;

    /// @param programs the directory with `initdb` and `pg_ctl`
    /// @param directory receives the output of the programs
    /// @param home the user's own directory
    DemoServer(OrdinaryUser user, Path programs, Path directory, Path home, int id, int port) {
        this.user = user;
        this.programs = programs;
        this.directory = directory;
        this.home = home;
        this.id = id;
        this.port = port;
    }

    int port() {
        return port;
    }

    Path data() {
        return home.resolve("data" + id);
    }

    /// Creates an empty database, whose commits each wait for one standby.
    void initialize() throws IOException, InterruptedException {
        run(
                "initdb",
                List.of(
                        "-U",
                        "postgres",
                        "-A",
                        "trust",
                        "-E",
                        "UTF8",
                        "--locale=C",
                        "--no-sync",
                        "--wal-segsize=1"));
        configure(
                """

                listen_addresses = '127.0.0.1'
                unix_socket_directories = ''
                shared_buffers = '16MB'
                dynamic_shared_memory_type = mmap
                wal_log_hints = on
                synchronous_standby_names = 'ANY 1 (*)'
                """);
    }

    /// Makes it a standby of a server that has not been started yet. The bundled programs lack `pg_basebackup`.
    void copy(DemoServer primary) throws IOException {
        try (Stream<Path> files = Files.walk(primary.data())) {
            for (Path file : files.toList()) {
                Files.copy(
                        file,
                        data().resolve(primary.data().relativize(file)),
                        StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        Files.setOwner(Files.createFile(data().resolve("standby.signal")), Files.getOwner(data()));
        configure("primary_conninfo = 'host=127.0.0.1 port=" + primary.port + " user=postgres'\n");
    }

    void start() throws IOException, InterruptedException {
        configure("port = " + port + "\n");
        run("pg_ctl", List.of("start", "-w", "-t", "60", "-l", log().toString()));
    }

    /// The process that a `kill -9` has to hit.
    ProcessHandle postmaster() throws IOException {
        String pid = lines(data().resolve("postmaster.pid")).getFirst().strip();
        return ProcessHandle.of(Long.parseLong(pid))
                .orElseThrow(() -> new IOException("database " + id + " does not run"));
    }

    /// Ends it, whoever has started it. One that is suspended, or just being started, is killed.
    void stop() throws InterruptedException {
        try {
            run("pg_ctl", List.of("stop", "-m", "immediate", "-w", "-t", "3"));
        } catch (IOException _) {
            // It does not run, or is found below.
        }
        Pattern ours =
                Pattern.compile(
                        "/(postgres|pg_ctl) (.* )?-D "
                                + Pattern.quote(data().toString())
                                + "( |$)");
        ProcessHandle.allProcesses()
                .filter(process -> ours.matcher(process.info().commandLine().orElse("")).find())
                .flatMap(process -> Stream.concat(process.descendants(), Stream.of(process)))
                .toList()
                .forEach(ProcessHandle::destroyForcibly);
    }

    private void configure(String lines) throws IOException {
        Files.writeString(data().resolve("postgresql.conf"), lines, StandardOpenOption.APPEND);
    }

    /// Runs one of the programs on the data directory.
    ///
    /// @throws IOException if it fails, with its last lines of output
    private void run(String program, List<String> options)
            throws IOException, InterruptedException {
        List<String> words = new ArrayList<>();
        words.add(programs.resolve(program).toString());
        words.addAll(options);
        words.addAll(List.of("-D", data().toString()));
        Path output = Files.createTempFile(directory, program, ".out");
        Process process =
                user.process(words)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        if (!process.waitFor(COMMAND_SECONDS, TimeUnit.SECONDS)) {
            process.destroyForcibly();
            throw new IOException(program + " did not finish within " + COMMAND_SECONDS + " s");
        }
        if (process.exitValue() != 0) {
            throw new IOException(program + " failed: " + lastLines(output));
        }
    }

    private String lastLines(Path output) throws IOException {
        Path log = log();
        List<String> lines = new ArrayList<>(lines(output));
        if (Files.exists(log)) {
            lines.addAll(lines(log));
        }
        return String.join(
                "\n    ", lines.subList(Math.max(0, lines.size() - SHOWN_LINES), lines.size()));
    }

    private static List<String> lines(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8).lines().toList();
    }

    private Path log() {
        return home.resolve("log" + id);
    }
}
