package org.pgwatchdog.bridge.conf;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.files.FileMetadata;

/// The content of the file that `wd_authkey = 'file:PATH'` names. While the cluster's key is being changed, the file has a
/// second line with a key that is accepted as well, so that one write changes both. [#toString] reveals no key.
///
/// @param key the value of `wd_authkey`
/// @param other the value of `wd_authkey_accepted`; empty in the stage [Stage#SINGLE]
public record KeyFile(String key, Stage stage, String other) {
    private static final Pattern TWO_KEYS =
            Pattern.compile("(.+)\n(new|old): (.+)", Pattern.DOTALL);

    /// How far a change of the key has come.
    public enum Stage {
        /// No change is in progress.
        SINGLE,
        /// The old key is used, and the new one is accepted.
        ACCEPTS_NEW,
        /// The new key is used, and the old one is accepted.
        ACCEPTS_OLD
    }

    /// A file with one key.
    public static KeyFile of(String key) {
        return new KeyFile(key, Stage.SINGLE, "");
    }

    /// The file that this configuration names; empty if the key is written in the configuration itself.
    public static Optional<Path> pathIn(PgpoolConf conf) {
        return conf.value("wd_authkey").flatMap(SecretFile::namedBy).map(conf.directory()::resolve);
    }

    public static KeyFile read(Path file) throws IOException {
        try {
            return parse(SecretFile.read(file));
        } catch (IOException unusable) {
            throw new IOException("the file " + file + " " + unusable.getMessage(), unusable);
        }
    }

    static KeyFile parse(String text) {
        Matcher lines = TWO_KEYS.matcher(text);
        if (!lines.matches()) {
            return of(text);
        }
        Stage stage = lines.group(2).equals("new") ? Stage.ACCEPTS_NEW : Stage.ACCEPTS_OLD;
        return new KeyFile(lines.group(1), stage, lines.group(3));
    }

    /// The key that the unfinished change leads to; empty if no change is in progress.
    public Optional<String> pendingKey() {
        return switch (stage) {
            case SINGLE -> Optional.empty();
            case ACCEPTS_NEW -> Optional.of(other);
            case ACCEPTS_OLD -> Optional.of(key);
        };
    }

    public void write(Path file) throws IOException {
        overwrite(
                file,
                switch (stage) {
                    case SINGLE -> key;
                    case ACCEPTS_NEW -> key + "\nnew: " + other;
                    case ACCEPTS_OLD -> key + "\nold: " + other;
                });
    }

    /// Replaces the text of a small file with a secret, and waits until it is on the disk. The directory need not be writable.
    public static void overwrite(Path file, String text) throws IOException {
        DurableFiles.edit(
                file, (text + "\n").getBytes(StandardCharsets.UTF_8), FileMetadata.PRIVATE);
    }

    @Override
    public String toString() {
        return stage.toString();
    }
}
