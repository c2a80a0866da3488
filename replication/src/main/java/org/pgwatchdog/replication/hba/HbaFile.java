package org.pgwatchdog.replication.hba;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.replication.hba.HbaRule.Name;

/// Reads the rules of a pg_hba.conf or pool_hba.conf, with continuation lines, the lists of `@file`, and included files.
///
/// An invalid line is skipped, and what depends on a file that was not read matches as [Match#PERHAPS]. Methods and options
/// are not validated; see [HbaView#FIRST_ERROR].
public final class HbaFile {
    /// A file that is nested more deeply is an error, as in PostgreSQL.
    private static final int DEPTH_MAX = 10;

    /// The limit for all files together. A file counts each time that it is named.
    private static final int BYTES_MAX = 16 << 20;

    private static final Set<String> TYPES =
            Set.of("local", "host", "hostssl", "hostnossl", "hostgssenc", "hostnogssenc");

    private static final Set<String> POOL_METHODS =
            Set.of("trust", "reject", "cert", "password", "md5", "scram-sha-256", "pam", "ldap");

    /// A comment, or a word with the comma that directly follows it.
    private static final Pattern WORD =
            Pattern.compile("(?s)#(.*)|((?:\"[^\"]*+\"?|[^ \\t\\r,#\"])++)(,?)");

    private static final Pattern QUOTED = Pattern.compile("\"((?:[^\"]|\"\")*+)\"?");

    /// A line that is not empty, together with its continuation lines.
    private record Line(String source, List<List<Name>> fields, String comment) {}

    /// The program that reads the file.
    public enum Dialect {
        POSTGRESQL,
        /// PostgreSQL 13 and earlier have no continuation lines.
        POSTGRESQL_13,
        /// Pgpool-II has no continuation lines, included files or GSSAPI encryption. See also [HbaRule#inPool].
        PGPOOL;

        public static Dialect ofPostgres(int majorVersion) {
            return majorVersion < 14 ? POSTGRESQL_13 : POSTGRESQL;
        }
    }

    private final Dialect dialect;
    private final List<HbaRule> rules = new ArrayList<>();
    private Optional<IOException> error = Optional.empty();
    private Optional<Path> unreadable = Optional.empty();
    private Optional<String> poolError = Optional.empty();
    private long bytesLeft;

    /// @param bytesLeft zero to read no files
    private HbaFile(Dialect dialect, long bytesLeft) {
        this.dialect = dialect;
        this.bytesLeft = bytesLeft;
    }

    /// Reads a file of this host.
    public static HbaFile read(Dialect dialect, Path file) throws IOException {
        return parse(dialect, file, text(file, BYTES_MAX));
    }

    /// Parses this text as the content of `file`, and reads the files that it names.
    public static HbaFile parse(Dialect dialect, Path file, String text) {
        HbaFile parsed = new HbaFile(dialect, BYTES_MAX);
        parsed.add(file, text, 0);
        return parsed;
    }

    /// Parses a text from another host, and reads no files.
    public static List<HbaRule> rulesIn(Dialect dialect, String text) {
        HbaFile parsed = new HbaFile(dialect, 0);
        parsed.add(Path.of(""), text, 0);
        return parsed.rules();
    }

    /// Parses one line, and reads no files; empty unless it is a rule.
    public static Optional<HbaRule> rule(String text) {
        HbaFile parser = new HbaFile(Dialect.POSTGRESQL, 0);
        Line line = parser.line(Path.of(""), "", text, 0);
        try {
            return line.fields().isEmpty() ? Optional.empty() : Optional.of(parser.ruleOf(line));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// The words of a line as they are written, with one space between the fields and without the comment.
    public static String words(String line) {
        return WORD.matcher(line)
                .results()
                .filter(word -> word.group(1) == null)
                .map(word -> word.group(3).isEmpty() ? word.group() + " " : word.group())
                .collect(Collectors.joining())
                .strip();
    }

    public List<HbaRule> rules() {
        return List.copyOf(rules);
    }

    /// The rules of a file that must have no errors.
    ///
    /// @throws IOException with the file and the line, if a file cannot be read or a rule is incomplete
    public List<HbaRule> rulesOrThrow() throws IOException {
        if (error.isPresent()) {
            throw error.get();
        }
        return rules();
    }

    /// For a pool_hba.conf, the first error because of which Pgpool-II would not load any of its rules.
    public Optional<String> poolError() {
        return error.map(IOException::getMessage).or(() -> poolError);
    }

    private static Optional<String> errorInPool(HbaRule rule) {
        if (rule.address().isMalformed()) {
            return Optional.of(
                    rule.source()
                            + " has the invalid address "
                            + HbaRule.shown(rule.address().text()));
        }
        if (!POOL_METHODS.contains(rule.method())) {
            return Optional.of(
                    rule.source()
                            + " has the unknown authentication method "
                            + HbaRule.shown(rule.method()));
        }
        return rule.options().stream().allMatch(option -> option.contains("="))
                ? Optional.empty()
                : Optional.of(rule.source() + " has an option that is not of the form name=value");
    }

    /// The first file or directory that the rules need and that cannot be read.
    public Optional<Path> unreadable() {
        return unreadable;
    }

    private void add(Path file, String text, int depth) {
        for (Line line : lines(file, text, depth)) {
            String first = line.fields().getFirst().getFirst().text();
            try {
                if (dialect == Dialect.PGPOOL) {
                    HbaRule rule = ruleOf(line);
                    poolError = poolError.or(() -> errorInPool(rule));
                    rule.inPool().ifPresent(rules::add);
                } else if (line.fields().size() == 2
                        && first.matches("include(_if_exists|_dir)?")) {
                    include(first, file, line.fields().getLast().getFirst().text(), depth + 1);
                } else {
                    rules.add(ruleOf(line));
                }
            } catch (IOException e) {
                remember(e);
            }
        }
    }

    private void remember(IOException failure) {
        error = error.or(() -> Optional.of(failure));
    }

    private void include(String directive, Path file, String name, int depth) {
        try {
            for (Path other : included(directive, beside(file, name))) {
                add(other, nested(other, depth), depth);
            }
        } catch (IOException e) {
            remember(e);
            // The unknown rules may admit or reject any login.
            rules.addAll(
                    rulesIn(dialect, "host @unknown all all md5\nhost @unknown all all reject"));
        }
    }

    private List<Path> included(String directive, Path path) throws IOException {
        if (!directive.equals("include_dir")) {
            return directive.equals("include") || Files.exists(path) ? List.of(path) : List.of();
        }
        requireReadable(path);
        try (Stream<Path> entries = Files.list(path)) {
            return entries.filter(
                            entry -> String.valueOf(entry.getFileName()).matches("[^.].*\\.conf"))
                    .filter(entry -> !Files.isDirectory(entry))
                    .sorted()
                    .toList();
        }
    }

    private HbaRule ruleOf(Line line) throws IOException {
        List<List<Name>> fields = line.fields();
        List<String> words = fields.stream().map(field -> field.getFirst().text()).toList();
        String type = words.getFirst();
        if (!TYPES.contains(type) || (dialect == Dialect.PGPOOL && type.endsWith("gssenc"))) {
            throw new IOException(
                    line.source()
                            + (type.startsWith("\u00ef\u00bb\u00bf")
                                    ? " begins with a byte order mark; save the file without it"
                                    : " has the unknown connection type " + HbaRule.shown(type)));
        }
        boolean hasMask = words.size() > 3 && HbaAddress.isLiteral(words.get(3));
        int method = type.equals("local") ? 3 : hasMask ? 5 : 4;
        if (words.size() <= method) {
            throw new IOException(line.source() + " ends before the authentication method");
        }
        String address = String.join(" ", words.subList(3, method));
        if (method == 4
                && fields.get(3).getFirst().isQuoted()
                && address.matches("all|same(host|net)")) {
            address = fields.get(3).getFirst().written();
        }
        return new HbaRule(
                line.source(),
                type,
                fields.get(1),
                fields.get(2),
                new HbaAddress(address),
                words.get(method),
                fields.stream().skip(method + 1L).flatMap(List::stream).map(Name::text).toList(),
                line.comment());
    }

    private List<Line> lines(Path file, String text, int depth) {
        List<Line> lines = new ArrayList<>();
        String[] physical = text.split("\r*\n", -1);
        StringBuilder joined = new StringBuilder();
        int first = 1;
        for (int number = 1; number <= physical.length; number++) {
            String part = physical[number - 1];
            boolean continues = dialect == Dialect.POSTGRESQL && part.endsWith("\\");
            joined.append(part, 0, part.length() - (continues ? 1 : 0));
            if (!continues || number == physical.length) {
                lines.add(line(file, file + " line " + first, joined.toString(), depth));
                joined.setLength(0);
                first = number + 1;
            }
        }
        lines.removeIf(line -> line.fields().isEmpty());
        return lines;
    }

    private Line line(Path file, String source, String text, int depth) {
        List<List<Name>> fields = new ArrayList<>();
        List<Name> field = new ArrayList<>();
        String comment = "";
        for (Matcher word = WORD.matcher(text); word.find(); ) {
            if (word.group(1) != null) {
                comment = word.group(1).strip();
                break;
            }
            field.addAll(names(file, word.group(2), depth));
            if (word.group(3).isEmpty() && !field.isEmpty()) {
                fields.add(List.copyOf(field));
                field.clear();
            }
        }
        if (!field.isEmpty()) {
            fields.add(List.copyOf(field));
        }
        return new Line(source, fields, comment);
    }

    private List<Name> names(Path file, String word, int depth) {
        String text =
                QUOTED.matcher(word)
                        .replaceAll(part ->
                                Matcher.quoteReplacement(part.group(1).replace("\"\"", "\"")));
        Name name = new Name(text, word.startsWith("\""));
        if (!name.isList()) {
            return List.of(name);
        }
        try {
            Path list = beside(file, text.substring(1));
            return lines(list, nested(list, depth + 1), depth + 1).stream()
                    .flatMap(line -> line.fields().stream())
                    .flatMap(List::stream)
                    .toList();
        } catch (IOException e) {
            remember(e);
            return List.of(name);
        }
    }

    private Path beside(Path file, String name) throws IOException {
        if (bytesLeft <= 0) {
            throw new IOException(HbaRule.shown(name) + " was not read");
        }
        try {
            return file.resolveSibling(HbaRule.shown(name));
        } catch (InvalidPathException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private String nested(Path file, int depth) throws IOException {
        if (depth > DEPTH_MAX) {
            bytesLeft = 0;
            throw new IOException(file + " is nested more than " + DEPTH_MAX + " files deep");
        }
        requireReadable(file);
        String text = text(file, bytesLeft);
        bytesLeft -= text.length();
        return text;
    }

    private void requireReadable(Path path) throws IOException {
        if (!Files.isReadable(path)) {
            unreadable = unreadable.or(() -> Optional.of(path));
            throw readFailure(path);
        }
    }

    private static String text(Path file, long limit) throws IOException {
        if (!Files.isReadable(file) || !Files.isRegularFile(file)) {
            throw readFailure(file);
        }
        if (Files.size(file) > limit) {
            throw new IOException(file + " makes the rules larger than " + BYTES_MAX + " bytes");
        }
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }

    private static IOException readFailure(Path path) {
        return new IOException(path + (Files.exists(path) ? " cannot be read" : " does not exist"));
    }
}
