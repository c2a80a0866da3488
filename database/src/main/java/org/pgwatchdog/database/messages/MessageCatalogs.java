package org.pgwatchdog.database.messages;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the translations that are installed with a PostgreSQL server, from its GNU gettext catalogs. Use this only for the
/// server log, which has no SQLSTATEs by default, and in which even the severities are translated. Blocks.
public final class MessageCatalogs {
    private static final Logger LOG = LoggerFactory.getLogger(MessageCatalogs.class);

    /// A larger catalog is ignored. The largest has less than 2 MB.
    private static final int BYTES_MAX = 4 << 20;

    private static final int MAGIC = 0x950412de;

    /// The offsets in the header of the number of messages, and of the positions of the two tables.
    private static final int COUNT = 8;

    private static final int ORIGINALS = 12;
    private static final int TRANSLATIONS = 16;

    private MessageCatalogs() {}

    /// Maps each translation of the wanted messages to its English original. Unreadable catalogs are skipped.
    ///
    /// @param programs the directory that contains `postgres`
    /// @param version its major version
    public static Map<String, String> originals(
            Path programs, int version, Predicate<String> wanted) {
        Map<String, String> found = new HashMap<>();
        for (Path directory :
                List.of(programs.resolveSibling("share/locale"), Path.of("/usr/share/locale"))) {
            try (DirectoryStream<Path> languages = Files.newDirectoryStream(directory)) {
                for (Path language : languages) {
                    read(
                            language.resolve("LC_MESSAGES/postgres-" + version + ".mo"),
                            wanted,
                            found);
                }
            } catch (IOException | DirectoryIteratorException e) {
                LOG.debug("no translations were read from {}: {}", directory, e.toString());
            }
        }
        return found;
    }

    private static void read(Path file, Predicate<String> wanted, Map<String, String> found) {
        try {
            if (!Files.isRegularFile(file) || Files.size(file) > BYTES_MAX) {
                return;
            }
            ByteBuffer catalog = ByteBuffer.wrap(Files.readAllBytes(file));
            if (catalog.getInt(0) != MAGIC) {
                catalog.order(ByteOrder.LITTLE_ENDIAN);
            }
            for (int index = 0; index < catalog.getInt(COUNT); index++) {
                String original = text(catalog, ORIGINALS, index);
                if (wanted.test(original)) {
                    found.put(text(catalog, TRANSLATIONS, index), original);
                }
            }
        } catch (IOException | IndexOutOfBoundsException e) {
            LOG.debug("could not read {}", file, e);
        }
    }

    /// An entry of a table consists of the length and the position of the text.
    private static String text(ByteBuffer catalog, int table, int index) {
        int entry = catalog.getInt(table) + 2 * Integer.BYTES * index;
        return StandardCharsets.UTF_8
                .decode(catalog.slice(catalog.getInt(entry + Integer.BYTES), catalog.getInt(entry)))
                .toString();
    }
}
