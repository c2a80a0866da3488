package org.pgwatchdog.bridge.conf;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Optional;

/// Reads small files: secrets given as `file:PATH`, and the node id.
final class SecretFile {
    static final String PREFIX = "file:";

    /// The PATH of a value `file:PATH`; empty for any other value.
    static Optional<String> namedBy(String value) {
        return value.startsWith(PREFIX)
                ? Optional.of(value.substring(PREFIX.length()))
                : Optional.empty();
    }

    /// The file's text, without line ends at its end and without a byte-order mark.
    ///
    /// @throws IOException whose message completes "the file PATH …"
    static String read(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new IOException(Files.exists(file) ? "is not a regular file" : "does not exist");
        }
        byte[] bytes;
        try (InputStream input = Files.newInputStream(file)) {
            bytes = input.readNBytes(ConfLimits.SECRET_BYTES_MAX + 1);
        } catch (IOException unreadable) {
            throw new IOException("cannot be read: " + why(unreadable), unreadable);
        }
        if (bytes.length > ConfLimits.SECRET_BYTES_MAX) {
            throw new IOException("has more than " + ConfLimits.SECRET_BYTES_MAX + " bytes");
        }
        try {
            String text =
                    StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
            if (text.indexOf('\0') >= 0) {
                throw new IOException("has a NUL byte");
            }
            return text.replaceFirst("^\ufeff", "").replaceFirst("[\r\n]+$", "");
        } catch (CharacterCodingException notUtf8) {
            throw new IOException("is not UTF-8", notUtf8);
        }
    }

    /// Why a file cannot be read, for people.
    static String why(IOException unreadable) {
        return unreadable instanceof AccessDeniedException
                ? "user " + System.getProperty("user.name") + " has no permission"
                : unreadable.getClass().getSimpleName();
    }

    /// Whether every user of the host may read it.
    static boolean isOpenToAll(Path file) {
        try {
            return Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ);
        } catch (IOException | UnsupportedOperationException unknown) {
            return false;
        }
    }

    private SecretFile() {}
}
