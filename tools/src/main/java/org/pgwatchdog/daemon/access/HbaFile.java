package org.pgwatchdog.daemon.access;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pgwatchdog.daemon.access.HbaRule.Name;

/// Reads the rules of a pg_hba.conf or pool_hba.conf, with continuation lines, the lists of `@file`, and included files.
///
/// The view `pg_hba_file_rules` is no substitute, because it shows the user `"all"` and the keyword `all` alike.
public final class HbaFile {
    /// A file that is nested more deeply is an error, as in PostgreSQL.
    private static final int DEPTH_MAX = 10;

    /// A larger file is an error.
    private static final int BYTES_MAX = 4 << 20;

    private static final Set<String> TYPES =
            Set.of("local", "host", "hostssl", "hostnossl", "hostgssenc", "hostnogssenc");

    /// A comment, or a word with the comma that directly follows it.
    private static final Pattern WORD =
            Pattern.compile("(?s)#(.*)|((?:\"[^\"]*+\"?|[^ \\t\\r,#\"])++)(,?)");

    private static final Pattern QUOTED = Pattern.compile("\"((?:[^\"]|\"\")*+)\"?");

    /// A line that is not empty, together with its continuation lines.
    private record Line(String source, List<List<Name>> fields, String comment) {}

    private HbaFile() {}

    /// Reads the rules of a file.
    ///
    /// @throws IOException with the file and the line, if a file cannot be read or a rule is incomplete
    public static List<HbaRule> read(Path file) throws IOException {
        return rules(file, text(file), 0);
    }

    /// The rules that `file` would have with this text.
    public static List<HbaRule> parse(Path file, String text) throws IOException {
        return rules(file, text, 0);
    }

    private static List<HbaRule> rules(Path file, String text, int depth) throws IOException {
        List<HbaRule> rules = new ArrayList<>();
        for (Line line : lines(file, text, depth)) {
            String first = line.fields().getFirst().getFirst().text();
            if (line.fields().size() == 2 && first.matches("include(_if_exists|_dir)?")) {
                for (Path other :
                        included(first, beside(file, line.fields().getLast().getFirst().text()))) {
                    rules.addAll(rules(other, text(other), depth + 1));
                }
            } else {
                rules.add(rule(line));
            }
        }
        return rules;
    }

    private static List<Path> included(String directive, Path path) throws IOException {
        if (!directive.equals("include_dir")) {
            return directive.equals("include") || Files.exists(path) ? List.of(path) : List.of();
        }
        try (Stream<Path> entries = Files.list(path)) {
            return entries.filter(
                            entry -> String.valueOf(entry.getFileName()).matches("[^.].*\\.conf"))
                    .filter(entry -> !Files.isDirectory(entry))
                    .sorted()
                    .toList();
        }
    }

    private static HbaRule rule(Line line) throws IOException {
        List<List<Name>> fields = line.fields();
        List<String> words = fields.stream().map(field -> field.getFirst().text()).toList();
        String type = words.getFirst();
        if (!TYPES.contains(type)) {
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

    private static List<Line> lines(Path file, String text, int depth) throws IOException {
        if (depth > DEPTH_MAX) {
            throw new IOException(file + " is nested more than " + DEPTH_MAX + " files deep");
        }
        List<Line> lines = new ArrayList<>();
        String[] physical = text.split("\r*\n", -1);
        StringBuilder joined = new StringBuilder();
        int first = 1;
        for (int number = 1; number <= physical.length; number++) {
            String part = physical[number - 1];
            boolean continues = part.endsWith("\\");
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

    private static Line line(Path file, String source, String text, int depth) throws IOException {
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

    private static List<Name> names(Path file, String word, int depth) throws IOException {
        String text =
                QUOTED.matcher(word)
                        .replaceAll(part ->
                                Matcher.quoteReplacement(part.group(1).replace("\"\"", "\"")));
        if (!word.startsWith("@") || text.length() == 1) {
            return List.of(new Name(text, word.startsWith("\"")));
        }
        Path list = beside(file, text.substring(1));
        return lines(list, text(list), depth + 1).stream()
                .flatMap(line -> line.fields().stream())
                .flatMap(List::stream)
                .toList();
    }

    private static Path beside(Path file, String name) {
        return file.resolveSibling(HbaRule.shown(name));
    }

    private static String text(Path file) throws IOException {
        try {
            if (Files.size(file) > BYTES_MAX) {
                throw new IOException(file + " is larger than " + BYTES_MAX + " bytes");
            }
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (FileSystemException e) {
            throw new IOException(
                    file + (Files.exists(file) ? " cannot be read" : " does not exist"), e);
        }
    }
}
