package org.pgwatchdog.database;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A small process that goes on when this one is killed: it suspends the primaries at the end of the permit, unless the
/// next process has taken over. It waits for the end of a pipe that only this process holds open.
final class GuardProcess {
    static final String SCRIPT = "primary-fence.sh";

    /// The variable with the script's text. As an argument it would fill `ps`, and `pgrep -f` would find its words.
    private static final String TEXT = "PGWATCHDOG_SCRIPT";

    private static final Logger LOG = LoggerFactory.getLogger(GuardProcess.class);

    private final Process process;

    private GuardProcess(Process process) {
        this.process = process;
    }

    /// Starts it with the words of [#arguments].
    static GuardProcess start(List<String> arguments) throws IOException {
        List<String> words =
                new ArrayList<>(List.of("/bin/sh", "-c", "eval \"$" + TEXT + "\"", SCRIPT));
        words.addAll(arguments);
        ProcessBuilder builder =
                new ProcessBuilder(words)
                        .redirectOutput(Redirect.DISCARD)
                        .redirectError(Redirect.INHERIT);
        builder.environment().put(TEXT, script());
        return new GuardProcess(builder.start());
    }

    /// What the script needs to guard these servers.
    ///
    /// @param owner what the permit's file has of this fence
    static List<String> arguments(Path stateDirectory, long owner, List<DataDirectory> servers) {
        List<String> words = new ArrayList<>();
        words.add("guard");
        words.add(stateDirectory.toAbsolutePath().toString());
        words.add(Long.toString(owner));
        servers.forEach(server -> words.add(server.path().toString()));
        return words;
    }

    private static String script() {
        try (InputStream script = GuardProcess.class.getResourceAsStream(SCRIPT)) {
            if (script == null) {
                throw new IllegalStateException(SCRIPT + " is missing");
            }
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /// Has it act as if this process had ended.
    void release() {
        try {
            process.getOutputStream().close();
        } catch (IOException e) {
            LOG.debug("closing the guard's pipe", e);
        }
    }
}
