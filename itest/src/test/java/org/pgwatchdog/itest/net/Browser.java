package org.pgwatchdog.itest.net;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// A Chromium without a window on one host, with one page. It is spoken to over a pipe (its DevTools protocol), so it
/// opens no port. The property `itest.browser` names the program; else it is `chromium` on the path.
public final class Browser implements AutoCloseable {
    private static final String PROGRAM = System.getProperty("itest.browser", "chromium");
    private static final Duration RENDERING = Duration.ofSeconds(60);

    private final Path profile;
    private final Process process;
    private final String page;
    private int requests;

    private Browser(Path profile, Process process) {
        this.profile = profile;
        this.process = process;
        JsonObject blank = new JsonObject();
        blank.addProperty("url", "about:blank");
        JsonObject flat = new JsonObject();
        flat.add("targetId", ask("Target.createTarget", blank, "").get("targetId"));
        flat.addProperty("flatten", true);
        this.page = ask("Target.attachToTarget", flat, "").get("sessionId").getAsString();
    }

    /// Why there is none; empty if there is one.
    public static Optional<String> obstacle() {
        return Command.run(Command.PATIENCE, List.of("sh", "-c", "command -v \"$0\"", PROGRAM))
                        .succeeded()
                ? Optional.empty()
                : Optional.of("no " + PROGRAM + " on the path, see itest/packages");
    }

    /// Starts one on this host, as somebody who never used it.
    public static Browser on(Netns host) {
        try {
            Path profile = Files.createTempDirectory("browser");
            List<String> words =
                    new ArrayList<>(
                            List.of(
                                    "sh",
                                    "-c",
                                    // It reads from file 3 and writes to file 4.
                                    "exec \"$0\" \"$@\" 3<&0 4>&1 </dev/null >/dev/null 2>&1",
                                    PROGRAM,
                                    "--headless",
                                    "--disable-gpu",
                                    "--disable-quic",
                                    "--no-first-run",
                                    "--disable-background-networking",
                                    "--disable-component-update",
                                    "--disable-sync",
                                    "--remote-debugging-pipe",
                                    "--user-data-dir=" + profile));
            if (System.getProperty("user.name").equals("root")) {
                words.add("--no-sandbox"); // As root it starts in no other way.
            }
            return new Browser(
                    profile, new ProcessBuilder(CpuAccount.charged(host.inHere(words))).start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void open(String url) {
        JsonObject where = new JsonObject();
        where.addProperty("url", url);
        ask("Page.navigate", where, page);
    }

    /// The words in the first element that `selector` finds, as somebody reads them; empty if there is none.
    public String textOf(String selector) {
        JsonObject question = new JsonObject();
        question.addProperty(
                "expression", "document.querySelector('" + selector + "')?.innerText ?? ''");
        return ask("Runtime.evaluate", question, page)
                .getAsJsonObject("result")
                .get("value")
                .getAsString();
    }

    /// Waits until that element has this text.
    public void awaitText(String selector, String text) {
        Await.until(
                "'" + text + "' in " + selector,
                RENDERING,
                () -> Optional.of(textOf(selector)).filter(shown -> !shown.contains(text)));
    }

    /// Saves the page as a PNG file, as a tall window shows it.
    public void saveScreenshot(Path file) throws IOException {
        JsonObject size = new JsonObject();
        size.addProperty("width", 1200);
        size.addProperty("height", 1600);
        size.addProperty("deviceScaleFactor", 1);
        size.addProperty("mobile", false);
        ask("Emulation.setDeviceMetricsOverride", size, page);
        String png =
                ask("Page.captureScreenshot", new JsonObject(), page).get("data").getAsString();
        Files.createDirectories(file.getParent());
        Files.write(file, Base64.getDecoder().decode(png));
    }

    private JsonObject ask(String method, JsonObject parameters, String session) {
        JsonObject request = new JsonObject();
        request.addProperty("id", ++requests);
        request.addProperty("method", method);
        request.add("params", parameters);
        if (!session.isEmpty()) {
            request.addProperty("sessionId", session);
        }
        try {
            process.getOutputStream().write((request + "\0").getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().flush();
            while (true) {
                JsonObject heard = JsonParser.parseString(message()).getAsJsonObject();
                if (heard.has("id") && heard.get("id").getAsInt() == requests) {
                    if (!heard.has("result")) {
                        throw new IllegalStateException(method + ": " + heard);
                    }
                    return heard.getAsJsonObject("result");
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String message() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int one = process.getInputStream().read();
                one != 0;
                one = process.getInputStream().read()) {
            if (one < 0) {
                throw new IOException(PROGRAM + " has ended");
            }
            bytes.write(one);
        }
        return bytes.toString(StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        try {
            process.getOutputStream().close(); // It ends when nobody speaks to it any more.
            if (!process.waitFor(Command.PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
            }
            Command.run(Command.PATIENCE, List.of("rm", "-rf", profile.toString()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
