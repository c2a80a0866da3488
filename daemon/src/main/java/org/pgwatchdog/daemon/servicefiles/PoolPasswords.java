package org.pgwatchdog.daemon.servicefiles;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.files.FileMetadata;
import org.pgwatchdog.daemon.failover.DerivedLogins;
import org.pgwatchdog.session.Credential;
import org.pgwatchdog.session.PoolPassword;

/// The entries of pool_passwd.
///
/// Each host encrypts with its own `.pgpoolkey`, so an entry travels in a *portable* form: the text after the user's name, in which
/// `AES` precedes the Base64 of the password itself. The roles of pgwatchdog are left out, because `setup` maintains them on each host.
///
/// @param keyFile `.pgpoolkey`, which need not exist
public record PoolPasswords(String text, Optional<Path> keyFile) {
    /// Pgpool-II reads 128 characters of a field, which is enough for a password of this length when it is encrypted.
    private static final int PASSWORD_BYTES_MAX = 79;

    /// The characters that SCRAM omits or replaces by a space (RFC 4013), although NFKC keeps them.
    private static final Pattern REMOVED_BY_SASLPREP =
            Pattern.compile(
                    "[\\u00AD\\u034F\\u1680\\u1806\\u180B-\\u180D\\u200B-\\u200D\\u2060\\uFE00-\\uFE0F]");

    /// PostgreSQL stores such a text as it is.
    private static final Pattern HASH =
            Pattern.compile("md5[0-9a-f]{32}|SCRAM-SHA-256\\$[0-9]+:.+\\$.+:.+");

    private static final String AES = "AES";

    /// Takes the place of [#AES] in a field that this host cannot decrypt.
    private static final String UNUSABLE = "\0";

    /// A backslash escapes the next character.
    private static final String FIELD = "(?:[^:\\\\\\n]|\\\\.)++";

    private static final Pattern LINE = Pattern.compile("(?d)(?!#)(" + FIELD + "):(.+)");

    /// The first and the third field after the user, between which the name of a user in PostgreSQL can stand.
    private static final Pattern PASSWORDS =
            Pattern.compile("(?d)(" + FIELD + ")((?::" + FIELD + ":)?)");

    private interface Conversion {
        String apply(String field) throws IOException;
    }

    /// The portable entry for a password.
    public static String entryFor(String password, boolean encrypted) {
        requireUsable(password);
        return encrypted ? portable(password) : "TEXT" + escaped(password);
    }

    /// Requires a password that Pgpool-II can use.
    ///
    /// @throws IllegalArgumentException with a message for the operator
    public static void requireUsable(String password) {
        if (password.isEmpty()
                || password.getBytes(StandardCharsets.UTF_8).length > PASSWORD_BYTES_MAX
                || !isText(password)) {
            throw new IllegalArgumentException(
                    "the password must be one line of 1 to "
                            + PASSWORD_BYTES_MAX
                            + " bytes in UTF-8");
        }
        if (!Normalizer.isNormalized(password, Normalizer.Form.NFKC)
                || REMOVED_BY_SASLPREP.matcher(password).find()) {
            throw new IllegalArgumentException(
                    "the password has a character that PostgreSQL normalizes but Pgpool-II does not, such as a no-break space or a combining accent, so every login would fail");
        }
        if (HASH.matcher(password).matches()) {
            throw new IllegalArgumentException(
                    "this is the hash of a password, but Pgpool-II needs the password itself");
        }
    }

    /// Whether `setup` maintains the entry of this user.
    public static boolean isReserved(String user) {
        return user.equals(DerivedLogins.PRIVILEGED_ROLE) || DerivedLogins.isCheckRole(user);
    }

    /// Whether a portable entry needs a key.
    static boolean isEncrypted(String entry) {
        return PASSWORDS.matcher(entry).results().anyMatch(field -> field.group(1).startsWith(AES));
    }

    /// Whether there are encrypted entries, and the key opens none of them.
    boolean lacksKey() throws IOException {
        Collection<String> entries = entries().values();
        return entries.stream().anyMatch(entry -> entry.startsWith(UNUSABLE))
                && entries.stream().noneMatch(entry -> entry.startsWith(AES));
    }

    /// The portable entries by user. Pgpool-II uses the first line of each.
    Map<String, String> entries() throws IOException {
        Map<String, String> entries = new LinkedHashMap<>();
        for (String line : text.split("\n", -1)) {
            Matcher entry = LINE.matcher(line);
            if (entry.matches() && !isReserved(unescaped(entry.group(1)))) {
                entries.putIfAbsent(
                        unescaped(entry.group(1)), convert(entry.group(2), this::decrypted));
            }
        }
        return entries;
    }

    private String decrypted(String field) {
        try {
            return codec(field).resolve("") instanceof Credential.Clear(String password)
                    ? portable(password)
                    : UNUSABLE;
        } catch (IOException _) {
            return UNUSABLE + field;
        }
    }

    /// Why an entry would not work on another host; empty if it would.
    static Optional<String> defectOf(String user, String entry) {
        if (entry.startsWith(UNUSABLE) || entry.contains(":" + UNUSABLE)) {
            return Optional.of("cannot be decrypted with the .pgpoolkey of this host");
        }
        return Optional.of(
                        "is not valid; save the file as UTF-8 without a byte order mark, and with Unix line ends")
                .filter(_ -> !isText(user + entry) || isReserved(user));
    }

    static void requirePortable(String user, String entry) throws IOException {
        Optional<String> defect = defectOf(user, entry);
        if (defect.isPresent()) {
            throw new IOException(Item.password(user) + " " + defect.get());
        }
    }

    private static boolean isText(String text) {
        return text.chars()
                .noneMatch(
                        one -> Character.isISOControl(one) || one == '\uFEFF' || one == '\uFFFD');
    }

    /// Requires that the file can be changed without damaging it, and that encrypted entries can be added.
    void requireChangeable(boolean encrypts) throws IOException {
        if (text.contains("\uFFFD") || text.contains("\0")) {
            throw new IOException("pool_passwd is not UTF-8 text");
        }
        if (!encrypts) {
            return;
        }
        Path key = keyFile.orElseThrow(() -> new IOException("this node has no .pgpoolkey"));
        if (Files.exists(key)) {
            String _ = codec("").encrypt("");
        } else if (entries().values().stream().anyMatch(entry -> entry.startsWith(UNUSABLE))) {
            throw new IOException(
                    "pool_passwd has encrypted entries, but "
                            + key
                            + " does not exist; if Pgpool-II uses another key file, name it in PGPOOLKEYFILE in /etc/pgwatchdog/environment");
        } else if (!Files.isWritable(key.toAbsolutePath().getParent())) {
            throw new IOException(key + " does not exist, and the service's user cannot create it");
        }
    }

    /// The content of a new `.pgpoolkey`.
    public static String newKey() {
        byte[] key = new byte[32];
        new SecureRandom().nextBytes(key);
        return Base64.getEncoder().encodeToString(key) + "\n";
    }

    /// The file with this entry in the place of the user's lines, or else at its end. Creates the key if it is needed and missing.
    ///
    /// @param entry portable; empty to remove the user
    PoolPasswords with(String user, Optional<String> entry) throws IOException {
        List<String> lines = new ArrayList<>(List.of(text.split("\n", -1)));
        lines.subList(lines.size() - (lines.getLast().isEmpty() ? 1 : 0), lines.size()).clear();
        int place =
                IntStream.range(0, lines.size())
                        .filter(index -> isOf(user, lines.get(index)))
                        .findFirst()
                        .orElse(lines.size());
        lines.removeIf(line -> isOf(user, line));
        if (entry.isPresent()) {
            lines.add(place, escaped(user) + ":" + convert(entry.get(), this::encrypted));
        }
        return new PoolPasswords(
                lines.stream().map(line -> line + "\n").collect(Collectors.joining()), keyFile);
    }

    private static boolean isOf(String user, String line) {
        Matcher entry = LINE.matcher(line);
        return entry.matches() && unescaped(entry.group(1)).equals(user);
    }

    private String encrypted(String field) throws IOException {
        if (Files.notExists(keyFile.orElseThrow())) {
            DurableFiles.create(
                    keyFile.get(), newKey().getBytes(StandardCharsets.UTF_8), FileMetadata.PRIVATE);
        }
        try {
            return codec("")
                    .encrypt(
                            new String(
                                    Base64.getDecoder().decode(field.substring(AES.length())),
                                    StandardCharsets.UTF_8));
        } catch (IllegalArgumentException _) {
            throw new IOException("a stored entry of pool_passwd is damaged");
        }
    }

    /// Converts the encrypted fields of an entry.
    private static String convert(String entry, Conversion conversion) throws IOException {
        var result = new StringBuilder();
        Matcher field = PASSWORDS.matcher(entry);
        while (field.find()) {
            String password =
                    field.group(1).startsWith(AES)
                            ? conversion.apply(field.group(1))
                            : field.group(1);
            field.appendReplacement(result, Matcher.quoteReplacement(password + field.group(2)));
        }
        return field.appendTail(result).toString();
    }

    private PoolPassword codec(String field) {
        return new PoolPassword("pool_passwd", field, Optional.empty(), keyFile);
    }

    private static String portable(String password) {
        return AES + Base64.getEncoder().encodeToString(password.getBytes(StandardCharsets.UTF_8));
    }

    private static String escaped(String field) {
        return field.replaceAll("[:\\\\]|^#", "\\\\$0");
    }

    private static String unescaped(String field) {
        return field.replaceAll("\\\\(.)", "$1");
    }

    @Override
    public String toString() {
        return "pool_passwd";
    }
}
