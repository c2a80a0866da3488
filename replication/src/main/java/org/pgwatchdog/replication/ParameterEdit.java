package org.pgwatchdog.replication;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.pgwatchdog.database.ConfigurationFiles;
import org.pgwatchdog.replication.configuration.ServerResult;
import org.pgwatchdog.replication.configuration.StoredChange;
import org.pgwatchdog.replication.parameters.Confidential;
import org.pgwatchdog.replication.parameters.ParameterValidation;
import org.pgwatchdog.replication.parameters.ServerProfile.Origin;
import org.pgwatchdog.replication.parameters.ServerProfile.Setting;
import org.pgwatchdog.replication.parameters.ServerProfile.Source;
import org.pgwatchdog.replication.sql.Sql;

/// Sets or resets one parameter in `postgresql.auto.conf`. The server need not run.
final class ParameterEdit implements ServerConfigurator.Edit {
    private final String name;
    private final ConfigurationFiles files;
    private final Optional<Source> owner;
    private final Optional<String> before;
    private final Optional<String> after;
    private final ParameterValidation.Result validated;
    private final boolean readAtStart;
    private final boolean needsRestart;
    private final List<String> differences;

    /// Checks the change.
    ///
    /// @param owner empty if the server accepts no login
    /// @param servers the number of servers in the cluster
    /// @throws IOException with the reason why it is refused
    ParameterEdit(
            ConfigurationChange change,
            ConfigurationFiles files,
            Optional<Source> owner,
            int servers)
            throws IOException {
        this.name = change.name();
        this.files = files;
        this.owner = owner;
        List<String> setting =
                rows(
                                5,
                                "SELECT context, source, regexp_replace(coalesce(reset_val, ''), '[[:cntrl:]]', ' ', 'g'), coalesce(boot_val, ''), coalesce(unit, '')"
                                        + " FROM pg_settings WHERE lower(name) = "
                                        + Sql.literal(name))
                        .stream()
                        .findFirst()
                        .orElse(List.of("", "", "", "", ""));
        this.before = Optional.ofNullable(files.parameters().get(name));
        this.after =
                Optional.of(change.value())
                        .filter(_ -> change.kind() == ConfigurationChange.Kind.SET);
        this.validated =
                new ParameterValidation(files, owner, servers, name, before, after)
                        .run(!setting.getFirst().isEmpty());
        if (setting.get(1).equals("command line")) {
            throw new IOException(
                    name + " is set on the command line of PostgreSQL, which overrides the files");
        }
        String effective = validated.value().orElse(setting.get(3));
        this.readAtStart = setting.getFirst().equals("postmaster");
        this.needsRestart =
                readAtStart
                        && !effective.equals(setting.get(2))
                        && !(effective.equals("-1") && before.equals(after));
        String builtIn =
                new Setting(setting.get(3), setting.get(4), Origin.DEFAULT, false, false).text();
        this.differences = before.equals(after) ? List.of() : describe(builtIn);
    }

    /// Only a running server knows the value that applies without `postgresql.auto.conf`.
    private List<String> describe(String builtIn) throws IOException {
        Optional<String> inherited =
                lines().stream()
                        .filter(line -> line.getFirst().equals("0"))
                        .map(line ->
                                new String(
                                        HexFormat.of().parseHex(line.get(1)),
                                        StandardCharsets.UTF_8))
                        .reduce((_, later) -> later)
                        .or(() -> owner.map(_ -> builtIn));
        Optional<String> old = before.or(() -> inherited);
        Optional<String> wanted = after.or(() -> inherited);
        return old.equals(wanted)
                ? List.of(
                        "  "
                                + shown(wanted.orElseThrow())
                                + "   # only the file that sets it changes")
                : Stream.concat(
                                old.map(text -> "- " + shown(text)).stream(),
                                wanted.map(text -> "+ " + shown(text)).stream())
                        .toList();
    }

    private List<List<String>> rows(int columns, String query) throws IOException {
        return owner.isPresent() ? owner.get().rows(columns, query) : List.of();
    }

    private List<List<String>> lines() throws IOException {
        return rows(
                3,
                "SELECT (sourcefile LIKE '%/postgresql.auto.conf')::int, encode(convert_to(setting, 'SQL_ASCII'), 'hex'), coalesce(error, '')"
                        + " FROM pg_file_settings WHERE lower(name) = "
                        + Sql.literal(name)
                        + " ORDER BY seqno");
    }

    private String shown(String value) {
        return name
                + " = "
                + (Confidential.isSecret(name, value)
                        ? Confidential.shown(name, value)
                        : "'" + value + "'");
    }

    @Override
    public ServerResult.Parameter parameter() {
        return new ServerResult.Parameter(
                validated.value().isEmpty() && before.isEmpty() && !name.contains("."),
                Confidential.shown(name, validated.value().orElse("")),
                before.map(StoredChange::digest).orElse(""),
                validated.warnings());
    }

    @Override
    public List<String> differences() {
        return differences;
    }

    @Override
    public boolean needsRestart() {
        return needsRestart;
    }

    @Override
    public void write() throws IOException {
        if (!before.equals(after)) {
            files.setParameter(name, after);
        }
    }

    /// Only the running server knows the parameters of its extensions. It reports a pending restart as an error, too.
    @Override
    public void verify() throws IOException {
        if (after.isPresent()
                && !readAtStart
                && lines().stream().anyMatch(line -> !line.getLast().isEmpty())) {
            throw new IOException(
                    "PostgreSQL does not know " + name + ", or does not accept this value for it");
        }
    }

    @Override
    public void undo() throws IOException {
        files.setParameter(name, before);
    }
}
