package org.pgwatchdog.tools.demo;

import com.google.gson.JsonArray;
import com.google.gson.JsonParser;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// The AWS stand-in in its own process, with its control API. This program only uses its command line and JSON, because
/// the stand-in is not part of an installation.
final class StandInProcess implements AutoCloseable {
    private static final Duration START_LIMIT = Duration.ofSeconds(30);
    private static final Duration STOP_LIMIT = Duration.ofSeconds(5);
    private static final int ANSWER_MILLIS = 5_000;

    /// Maximum size of an answer; no demonstration makes that many calls.
    private static final int ANSWER_BYTES_MAX = 8 * 1024 * 1024;

    private final Process process;
    private final Map<String, URI> endpoints;

    /// Starts the stand-in and waits until it is ready.
    ///
    /// @param command the command without its last argument
    /// @param world the file that describes the simulated AWS; the last argument
    /// @param log receives its error output
    StandInProcess(List<String> command, Path world, Path log) throws IOException {
        var words = new ArrayList<>(command);
        words.add(world.toString());
        process = new ProcessBuilder(words).redirectError(log.toFile()).start();
        try {
            endpoints = await(log);
        } catch (IOException failed) {
            close();
            throw failed;
        }
    }

    /// The address of one of its listeners.
    ///
    /// @param name a service, `control`, an instance's id for its metadata, or `gate ADDRESS:PORT`
    URI endpoint(String name) {
        URI known = endpoints.get(name);
        if (known == null) {
            throw new IllegalStateException("no " + name + " among " + endpoints.keySet());
        }
        return known;
    }

    /// All calls since the start, oldest first.
    JsonArray calls() throws IOException {
        URI all = endpoint("control").resolve("/calls");
        URLConnection connection = all.toURL().openConnection();
        connection.setConnectTimeout(ANSWER_MILLIS);
        connection.setReadTimeout(ANSWER_MILLIS);
        try (InputStream in = connection.getInputStream()) {
            byte[] answer = in.readNBytes(ANSWER_BYTES_MAX);
            return JsonParser.parseString(new String(answer, StandardCharsets.UTF_8))
                    .getAsJsonArray();
        }
    }

    @Override
    public void close() {
        DemoNode.stop(process, STOP_LIMIT);
    }

    private Map<String, URI> await(Path log) throws IOException {
        var found = new CompletableFuture<Map<String, URI>>();
        // A platform thread, because reading from a pipe would pin the carrier of a virtual thread.
        Thread.ofPlatform().daemon().name("stand-in").start(() -> read(found));
        try {
            return found.get(START_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException _) {
            throw new IOException(
                    "the simulated AWS did not start within "
                            + START_LIMIT.toSeconds()
                            + " s: "
                            + Files.readString(log).strip());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while the simulated AWS was starting");
        }
    }

    /// Reads lines of the form `NAME URL` until `ready`. A name may contain blanks.
    private void read(CompletableFuture<Map<String, URI>> found) {
        Map<String, URI> all = new TreeMap<>();
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                int blank = line.lastIndexOf(' ');
                if (line.equals("ready")) {
                    found.complete(all);
                } else if (blank > 0) {
                    all.put(line.substring(0, blank), URI.create(line.substring(blank + 1)));
                }
            }
            found.completeExceptionally(new IOException("the process exited"));
        } catch (IOException | IllegalArgumentException broken) {
            found.completeExceptionally(broken);
        }
    }
}
