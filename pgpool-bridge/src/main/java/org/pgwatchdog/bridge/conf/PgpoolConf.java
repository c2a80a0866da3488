package org.pgwatchdog.bridge.conf;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// The settings of one or more pgpool.conf files, as text with their positions. Later settings and later files override
/// earlier ones; `include` reads another file at that position, relative to the including one. Reading never throws:
/// what cannot be read or understood is listed in [#problems()], and its amount is limited by [ConfLimits].
public final class PgpoolConf {
    private final Path directory;
    private final List<Path> files;
    private final Map<String, ConfEntry> winners;
    private final List<ConfEntry> entries;
    private final ConfProblems problems;
    private final ConfProblems warnings;
    private final Set<String> malformedKeys;
    private final boolean incomplete;

    private PgpoolConf(Path directory, Reading reading) {
        this.directory = directory;
        this.files = List.copyOf(reading.files);
        this.entries = List.copyOf(reading.entries);
        this.problems = reading.problems;
        this.warnings = reading.warnings;
        this.malformedKeys = reading.malformedKeys;
        this.incomplete = reading.incomplete;
        this.winners = new LinkedHashMap<>();
        for (ConfEntry entry : entries) {
            winners.put(entry.key(), entry);
        }
    }

    /// Adds the problems and the warnings, with the numbers of those that are not shown.
    void reportTo(ConfProblems allProblems, ConfProblems allWarnings) {
        allProblems.addAll(problems);
        allWarnings.addAll(warnings);
    }

    /// Reads `files` one after the other.
    ///
    /// @param files at least one file
    public static PgpoolConf read(List<Path> files) {
        if (files.isEmpty()) {
            throw new IllegalArgumentException("no configuration file was given");
        }
        Reading reading = new Reading();
        for (Path file : files) {
            reading.file(file, 0, Optional.empty());
        }
        Path first = files.getFirst().toAbsolutePath().normalize();
        Path directory = Optional.ofNullable(first.getParent()).orElse(first);
        return new PgpoolConf(directory, reading);
    }

    /// The same files with other settings.
    public PgpoolConf withEntries(List<ConfEntry> others) {
        Reading reading = new Reading();
        reading.files.addAll(files);
        reading.entries.addAll(others);
        return new PgpoolConf(directory, reading);
    }

    /// The directory of the first file, absolute. Natives look there for `pgpool_node_id` and relative names.
    public Path directory() {
        return directory;
    }

    /// The files, including included ones, in the order in which reading them began.
    public List<Path> files() {
        return files;
    }

    /// All settings in the order read, including overridden ones.
    public List<ConfEntry> entries() {
        return entries;
    }

    /// The effective setting of `key`.
    ///
    /// @param key in lower case
    public Optional<ConfEntry> find(String key) {
        return Optional.ofNullable(winners.get(key));
    }

    /// The effective value of `key`, which may be empty.
    public Optional<String> value(String key) {
        return find(key).map(ConfEntry::value);
    }

    /// The name that a parameter had up to 4.1, if the files have that one; otherwise `name`.
    public String writtenName(String name) {
        return LegacyParameters.ALIASES.entrySet().stream()
                .filter(alias -> alias.getValue().equals(name) && find(alias.getKey()).isPresent())
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(name);
    }

    /// Whether this parameter is set to a value other than off, or is not set and on by default.
    public boolean isOn(String name, boolean byDefault) {
        return value(name).map(value -> !isOff(value)).orElse(byDefault);
    }

    /// Whether pgpool reads this value as off.
    public static boolean isOff(String value) {
        return ValueText.flag(value).equals(Optional.of(false));
    }

    /// The errors of reading, in the order of files and lines.
    public List<ConfProblem> problems() {
        return problems.list();
    }

    /// The first word of each line with a syntax error, in lower case.
    Set<String> malformedKeys() {
        return malformedKeys;
    }

    /// Whether a file could not be read, so that settings are missing.
    boolean isIncomplete() {
        return incomplete;
    }

    /// Lines that pgwatchdog accepts, but pgpool may not.
    List<ConfProblem> warnings() {
        return warnings.list();
    }

    /// The state of one [#read].
    private static final class Reading {
        private final List<ConfEntry> entries = new ArrayList<>();
        private final ConfProblems problems = new ConfProblems();
        private final ConfProblems warnings = new ConfProblems();
        private final List<Path> files = new ArrayList<>();
        private boolean incomplete;
        private final Set<String> malformedKeys = new TreeSet<>();
        private boolean tooManyFiles;
        private boolean full;

        private void file(Path file, int depth, Optional<ConfSource> from) {
            ConfSource where = from.orElse(new ConfSource(file, 0));
            if (depth > ConfLimits.INCLUDE_DEPTH_MAX) {
                problems.add(
                        where,
                        "include is nested too deeply",
                        "at most " + ConfLimits.INCLUDE_DEPTH_MAX + " levels");
                return;
            }
            if (files.size() >= ConfLimits.FILES_MAX) {
                if (!tooManyFiles) {
                    tooManyFiles = true;
                    problems.add(
                            where, "too many files", "at most " + ConfLimits.FILES_MAX + " files");
                }
                return;
            }
            files.add(file);
            Optional<String> content = content(file, where);
            if (content.isPresent()) {
                lines(file, depth, content.get());
            } else {
                incomplete = true;
            }
        }

        private Optional<String> content(Path file, ConfSource where) {
            String name = ConfProblem.printable(file.toString(), 256);
            if (!Files.isRegularFile(file)) {
                String wrong = Files.exists(file) ? "is not a regular file" : "does not exist";
                // A file that was asked for by itself is named already.
                String which = where.file().equals(file) ? "" : name + " ";
                problems.add(where, which + wrong, "a readable configuration file");
                return Optional.empty();
            }
            try (InputStream input = Files.newInputStream(file)) {
                byte[] bytes = input.readNBytes(ConfLimits.FILE_BYTES_MAX + 1);
                if (bytes.length > ConfLimits.FILE_BYTES_MAX) {
                    problems.add(
                            where,
                            name + " is too large",
                            "at most " + ConfLimits.FILE_BYTES_MAX + " bytes");
                    return Optional.empty();
                }
                String text = new String(bytes, StandardCharsets.ISO_8859_1);
                if (text.startsWith("\u00ff\u00fe") || text.startsWith("\u00fe\u00ff")) {
                    problems.add(
                            where, name + " is UTF-16, which Pgpool-II cannot read", "UTF-8 text");
                    return Optional.empty();
                }
                if (text.stripTrailing().contains("\r") && !text.contains("\n")) {
                    problems.add(
                            where,
                            name
                                    + " ends its lines with a carriage return alone, so"
                                    + " Pgpool-II reads it as a single line",
                            "a line feed at the end of each line");
                    return Optional.empty();
                }
                return Optional.of(
                        text.startsWith("\u00ef\u00bb\u00bf") ? text.substring(3) : text);
            } catch (IOException unreadable) {
                problems.add(
                        where,
                        name + " cannot be read: " + SecretFile.why(unreadable),
                        "a readable configuration file");
                return Optional.empty();
            }
        }

        private void lines(Path file, int depth, String text) {
            int number = 0;
            int start = 0;
            while (start <= text.length() && !full) {
                int end = text.indexOf('\n', start);
                String line = text.substring(start, end < 0 ? text.length() : end);
                start = end < 0 ? text.length() + 1 : end + 1;
                ConfSource where = new ConfSource(file, ++number);
                try {
                    Optional<ConfLine.Setting> setting = ConfLine.parse(line);
                    if (setting.isPresent()) {
                        judgeQuotes(setting.get(), line, where);
                        accept(setting.get(), where, depth);
                    }
                } catch (ConfLine.SyntaxError error) {
                    (error.isIgnored() ? warnings : problems).add(error.at(where));
                    if (malformedKeys.size() < ConfLimits.ENTRIES_MAX) {
                        malformedKeys.add(
                                line.replaceFirst("(?s)\\W*+(\\w*+).*", "$1")
                                        .toLowerCase(Locale.ROOT));
                    }
                }
            }
        }

        /// Warns of `''` in a value, with which pgpool does not start. Only in the first file, because pgpool reads
        /// that one, too.
        private void judgeQuotes(ConfLine.Setting setting, String line, ConfSource where) {
            String value = line.substring(setting.valueStart(), setting.valueEnd());
            if (value.length() > 3
                    && value.substring(1, value.length() - 1).contains("''")
                    && where.file().equals(files.getFirst())) {
                warnings.add(
                        where,
                        "the value of "
                                + setting.key()
                                + " uses '' for a quote; Pgpool-II does not start if it also reads"
                                + " this file",
                        "a value without single quotes");
            }
        }

        private void accept(ConfLine.Setting setting, ConfSource where, int depth) {
            if (setting.key().equals("include")) {
                include(setting.value(), where, depth);
                return;
            }
            if (entries.size() >= ConfLimits.ENTRIES_MAX) {
                full = true;
                problems.add(where, "too many settings", "at most " + ConfLimits.ENTRIES_MAX);
                return;
            }
            String key = Parameters.withPlainIndex(setting.key());
            entries.add(new ConfEntry(key, setting.value(), where));
        }

        private void include(String name, ConfSource where, int depth) {
            try {
                Path file = where.file().resolveSibling(name);
                file(file, depth + 1, Optional.of(where));
            } catch (InvalidPathException unusable) {
                problems.add(where, "include has an invalid file name", "a file name");
            }
        }
    }
}
