package org.pgwatchdog.replication;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.database.ConfigurationFiles;
import org.pgwatchdog.replication.ServerProfile.Origin;
import org.pgwatchdog.replication.ServerProfile.Setting;
import org.pgwatchdog.replication.ServerProfile.Source;

/// Sets or resets one parameter in `postgresql.auto.conf`.
final class ParameterEdit implements ServerConfigurator.Edit {

    private final String name;
    private final ConfigurationFiles files;
    private final Source owner;
    private final Optional<String> before;
    private final Optional<String> after;
    private final boolean readAtStart;
    private final boolean needsRestart;
    private final List<String> differences;

    /// Checks the change.
    ///
    /// @param servers the number of servers in the cluster
    /// @throws IOException with the reason why it is refused
    ParameterEdit(ConfigurationChange change, ConfigurationFiles files, Source owner, int servers)
            throws IOException {
        this.name = change.name();
        this.files = files;
        this.owner = owner;
        HarmfulValues harmful = new HarmfulValues(owner, servers);
        refuseIf(HarmfulValues.objectionToParameter(name));
        List<String> setting =
                owner
                        .rows(
                                5,
                                "SELECT context, source, regexp_replace(coalesce(reset_val, ''), '[[:cntrl:]]', ' ', 'g'), coalesce(boot_val, ''), coalesce(unit, '')"
                                        + " FROM pg_settings WHERE lower(name) = "
                                        + Sql.literal(name))
                        .stream()
                        .findFirst()
                        .orElse(List.of("", "", "", "", ""));
        if (setting.get(1).equals("command line")) {
            throw new IOException(
                    name + " is set on the command line of PostgreSQL, which overrides the files");
        }
        List<List<String>> lines = lines();
        String builtIn =
                new Setting(setting.get(3), setting.get(4), Origin.DEFAULT, false, false).text();
        String inherited = lastValue(lines, "0").orElse(builtIn);
        this.before = lastValue(lines, "1");
        this.after =
                Optional.of(change.value())
                        .filter(_ -> change.kind() == ConfigurationChange.Kind.SET);
        String effective = files.validate(name, after.orElse(inherited));
        refuseIf(before.equals(after) ? Optional.empty() : harmful.objectionTo(name, effective));
        this.readAtStart = setting.getFirst().equals("postmaster");
        this.needsRestart =
                readAtStart
                        && !effective.equals(setting.get(2))
                        && !(effective.equals("-1") && before.equals(after));
        this.differences =
                before.equals(after)
                        ? List.of()
                        : describe(before.orElse(inherited), after.orElse(inherited));
    }

    private List<String> describe(String old, String wanted) {
        return old.equals(wanted)
                ? List.of("  " + shown(wanted) + "   # only the file that sets it changes")
                : List.of("- " + shown(old), "+ " + shown(wanted));
    }

    private static void refuseIf(Optional<String> objection) throws IOException {
        if (objection.isPresent()) {
            throw new IOException(objection.get());
        }
    }

    private List<List<String>> lines() throws IOException {
        return owner.rows(
                3,
                "SELECT (sourcefile LIKE '%/postgresql.auto.conf')::int, encode(convert_to(setting, 'SQL_ASCII'), 'hex'), coalesce(error, '')"
                        + " FROM pg_file_settings WHERE lower(name) = "
                        + Sql.literal(name)
                        + " ORDER BY seqno");
    }

    /// @param inAutoConf `1` for the lines of `postgresql.auto.conf`, and `0` for the others
    private static Optional<String> lastValue(List<List<String>> lines, String inAutoConf) {
        return lines.stream()
                .filter(line -> line.getFirst().equals(inAutoConf))
                .map(line ->
                        new String(HexFormat.of().parseHex(line.get(1)), StandardCharsets.UTF_8))
                .reduce((_, later) -> later);
    }

    private String shown(String value) {
        boolean hidden = Confidential.isParameter(name) && !value.isEmpty();
        return name
                + " = "
                + (hidden
                        ? "(not shown, checksum " + Confidential.checksum(value) + ")"
                        : "'" + value + "'");
    }

    @Override
    public List<String> differences() {
        return differences;
    }

    @Override
    public boolean needsRestart() {
        return needsRestart;
    }

    /// Only the running server knows the parameters of its extensions. It reports a pending restart as an error, too.
    @Override
    public void write() throws IOException {
        if (before.equals(after)) {
            return;
        }
        files.setParameter(name, after);
        if (!readAtStart && lines().stream().anyMatch(line -> !line.getLast().isEmpty())) {
            throw new IOException("PostgreSQL does not accept this value for " + name);
        }
    }

    @Override
    public void undo() throws IOException {
        files.setParameter(name, before);
    }
}
