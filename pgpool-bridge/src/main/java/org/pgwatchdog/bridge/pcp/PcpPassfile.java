package org.pgwatchdog.bridge.pcp;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;

/// The password file of the pcp tools. Its lines have the form `host:port:user:password`, where `*` matches anything
/// and a backslash takes the next character literally (native `PasswordFromFile`). The first matching line counts. The
/// file is read again for each call; any thread.
///
/// Every problem with the file is reported, whereas the stock tools silently continue without a password.
///
/// @param file the file's path; it need not exist yet
public record PcpPassfile(Path file) {
    private static final Set<PosixFilePermission> FOREIGN =
            PosixFilePermissions.fromString("---rwxrwx");

    /// Stands for any Unix socket in the file, besides the socket's directory.
    private static final String LOCAL = "localhost";

    /// The password for a target. Puts no secrets into messages.
    ///
    /// @throws IOException whose message says in one line what is wrong with the file and what to do
    String password(PcpTarget target) throws IOException {
        String text = read();
        for (String line : text.lines().toList()) {
            Optional<String> password = match(line, target, target.host());
            if (password.isEmpty() && target.socket().isPresent()) {
                password = match(line, target, LOCAL);
            }
            if (password.isPresent()) {
                return password.get();
            }
        }
        throw new IOException(
                name()
                        + " has no line for "
                        + quoted(target.host())
                        + ":"
                        + target.port()
                        + ":"
                        + quoted(target.user())
                        + "; add one that ends in :PASSWORD");
    }

    private String read() throws IOException {
        try {
            if (!Files.isRegularFile(file)) {
                throw new IOException(
                        name()
                                + (Files.exists(file)
                                        ? " is not a regular file"
                                        : " does not exist"));
            }
            checkPermissions();
            return text(file, name());
        } catch (AccessDeniedException denied) {
            throw new IOException(name() + " cannot be read: permission denied", denied);
        } catch (NoSuchFileException gone) {
            throw new IOException(name() + " does not exist", gone);
        }
    }

    /// The text of a password file or a `pcp.conf`, without a byte-order mark.
    ///
    /// @param name the file in messages
    static String text(Path file, String name) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(PcpLimits.FILE_BYTES_MAX + 1);
            if (bytes.length > PcpLimits.FILE_BYTES_MAX) {
                throw new IOException(
                        name + " has more than " + PcpLimits.FILE_BYTES_MAX + " bytes");
            }
            String text = new String(bytes, StandardCharsets.UTF_8);
            if (text.indexOf('\0') >= 0) {
                throw new IOException(name + " is not UTF-8 text; save it as UTF-8");
            }
            return text.replaceFirst("^\ufeff", "");
        }
    }

    private String name() {
        return "the password file " + file;
    }

    private void checkPermissions() throws IOException {
        try {
            if (!Collections.disjoint(FOREIGN, Files.getPosixFilePermissions(file))) {
                throw new IOException(
                        name()
                                + " has group or world access, so it is not used; run chmod 600 "
                                + file);
            }
        } catch (UnsupportedOperationException noPermissionsHere) {
            throw new IOException(
                    name() + " is on a file system without permissions", noPermissionsHere);
        }
    }

    /// The password of a line, if its first three fields match.
    private static Optional<String> match(String line, PcpTarget target, String host) {
        int at = 0;
        for (String wanted : new String[] {host, Integer.toString(target.port()), target.user()}) {
            StringBuilder field = new StringBuilder();
            int end = readField(line, at, field);
            if (end == line.length()
                    || !(line.startsWith("*:", at) || wanted.contentEquals(field))) {
                return Optional.empty();
            }
            at = end + 1;
        }
        StringBuilder password = new StringBuilder();
        readField(line, at, password);
        return Optional.of(password.toString());
    }

    /// Reads the field at `from` without its backslashes, and returns the index after it.
    private static int readField(String line, int from, StringBuilder field) {
        int at = from;
        for (; at < line.length() && line.charAt(at) != ':'; at++) {
            if (line.charAt(at) == '\\' && at + 1 < line.length()) {
                at++;
            }
            field.append(line.charAt(at));
        }
        return at;
    }

    /// The field as it must be written in the file.
    private static String quoted(String field) {
        return field.replace("\\", "\\\\").replace(":", "\\:");
    }
}
