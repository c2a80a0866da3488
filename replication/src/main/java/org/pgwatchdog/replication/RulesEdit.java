package org.pgwatchdog.replication;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.pgwatchdog.database.ConfigurationFiles;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.replication.hba.HbaRule;
import org.pgwatchdog.replication.hba.HbaView;
import org.pgwatchdog.replication.parameters.ServerProfile.Source;

/// Replaces pg_hba.conf and pg_ident.conf by those of another host.
final class RulesEdit implements ServerConfigurator.Edit {
    /// Further differences are only counted.
    private static final int DIFFERENCES_MAX = 100;

    private static final String PATHS =
            "SELECT current_setting('hba_file'), current_setting('ident_file')";

    private final Source owner;
    private final ClusterLogins logins;
    private final List<RuleFile> files;

    private record RuleFile(String name, Path path, String before, String after) {
        static RuleFile of(String name, Path path, UnaryOperator<String> change)
                throws IOException {
            String before = read(path);
            RuleFile file = new RuleFile(name, path, before, change.apply(before));
            Optional<Path> missing = RuleText.missingInclude(path, file.after);
            if (missing.isPresent()) {
                throw new IOException(
                        name
                                + " refers to "
                                + missing.get()
                                + ", which this host lacks; copy that file first");
            }
            if (file.changes() && !ConfigurationFiles.isReplaceable(path)) {
                throw new IOException("pgwatchdog may not write " + path + " or its directory");
            }
            return file;
        }

        boolean changes() {
            return !before.equals(after);
        }

        Stream<String> differences() {
            List<String> old = RuleText.rules(RuleText.withoutSecrets(before));
            List<String> wanted = RuleText.rules(RuleText.withoutSecrets(after));
            List<String> lines =
                    Stream.concat(
                                    old.stream()
                                            .filter(rule -> !wanted.contains(rule))
                                            .map(rule -> "- " + name + ": " + rule),
                                    wanted.stream()
                                            .filter(rule -> !old.contains(rule))
                                            .map(rule -> "+ " + name + ": " + rule))
                            .map(line ->
                                    HbaRule.shown(line)
                                            .replaceFirst(
                                                    "reject # hidden=",
                                                    "(options not shown) # checksum "))
                            .toList();
            if (lines.isEmpty() && changes()) {
                return Stream.of(
                        "  "
                                + name
                                + (old.equals(wanted)
                                        ? ": only comments or white space differ"
                                        : ": the order of the rules differs"));
            }
            return lines.stream();
        }
    }

    /// Checks the change.
    ///
    /// @throws IOException with the reason why it is refused
    RulesEdit(ConfigurationChange change, LocalServer server, Source owner, ClusterLogins logins)
            throws IOException {
        this.owner = owner;
        this.logins = logins;
        List<String> paths = owner.row(2, PATHS);
        this.files =
                List.of(
                        RuleFile.of(
                                ConfigurationCopy.HBA,
                                Path.of(paths.getFirst()),
                                present -> RuleText.keepingClusterHosts(change.hba(), present)),
                        RuleFile.of(
                                ConfigurationCopy.IDENT,
                                Path.of(paths.getLast()),
                                _ -> change.ident()));
        requireLogins(logins.refusedBy(files.getFirst().after(), server));
    }

    /// Reads the files of this server, and has PostgreSQL validate them.
    static ConfigurationChange ofOwnFiles(Source owner, ClusterLogins logins) throws IOException {
        List<String> paths = owner.row(2, PATHS);
        String hba = read(Path.of(paths.getFirst()));
        String ident = read(Path.of(paths.getLast()));
        validate(owner, logins, hba);
        return new ConfigurationChange(ConfigurationChange.Kind.RULES, "", "", hba, ident);
    }

    private static String read(Path file) throws IOException {
        if (Files.size(file) > ConfigurationCopy.RULES_BYTES_MAX) {
            throw new IOException(
                    file + " is larger than " + (ConfigurationCopy.RULES_BYTES_MAX >> 10) + " kB");
        }
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }

    /// The views show the files as they are on the disk, including the files to which they refer.
    private static void validate(Source owner, ClusterLogins logins, String hba)
            throws IOException {
        ClusterLogins.Server server = logins.server(owner);
        String errors =
                "SELECT 'pg_hba.conf', place, error FROM "
                        + HbaView.FIRST_ERROR
                        + (server.version() < 15
                                ? ""
                                : " UNION ALL SELECT 'pg_ident.conf', place, error FROM "
                                        + HbaView.FIRST_IDENT_ERROR);
        List<List<String>> rows = owner.rows(3, errors);
        if (!rows.isEmpty()) {
            throw new IOException("%s has an error in %s: %s".formatted(rows.getFirst().toArray()));
        }
        requireLogins(logins.refusedOn(server, hba));
    }

    private static void requireLogins(Optional<String> refused) throws IOException {
        if (refused.isPresent()) {
            throw new IOException(
                    "pg_hba.conf would refuse " + refused.get() + ", which the cluster needs");
        }
    }

    @Override
    public List<String> differences() {
        List<String> all = files.stream().flatMap(RuleFile::differences).toList();
        return all.size() <= DIFFERENCES_MAX
                ? all
                : Stream.concat(
                                all.stream().limit(DIFFERENCES_MAX),
                                Stream.of("  and " + (all.size() - DIFFERENCES_MAX) + " more"))
                        .toList();
    }

    @Override
    public boolean needsRestart() {
        return false;
    }

    @Override
    public void write() throws IOException {
        for (RuleFile file : files) {
            if (file.changes()) {
                ConfigurationFiles.replace(file.path(), file.after());
            }
        }
    }

    @Override
    public void verify() throws IOException {
        validate(owner, logins, files.getFirst().after());
    }

    @Override
    public void undo() throws IOException {
        for (RuleFile file : files) {
            if (!read(file.path()).equals(file.before())) {
                ConfigurationFiles.replace(file.path(), file.before());
            }
        }
    }
}
