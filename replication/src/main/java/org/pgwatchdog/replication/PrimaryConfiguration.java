package org.pgwatchdog.replication;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.replication.advice.HostWording;
import org.pgwatchdog.replication.parameters.Confidential;
import org.pgwatchdog.replication.parameters.HarmfulValues;
import org.pgwatchdog.replication.parameters.ServerProfile;
import org.pgwatchdog.replication.parameters.ServerProfile.Setting;
import org.pgwatchdog.replication.parameters.ServerProfile.Source;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.replication.sql.Sql;

/// What a joining host takes over from the cluster's primary.
///
/// @param parameters the values that differ on this host, by name. The base backup brings those of `postgresql.auto.conf`
/// @param hba the text for this host's pg_hba.conf; empty if the primary has stored no [ConfigurationCopy]
/// @param identFile this host's pg_ident.conf, for which `ident` is the text
/// @param lacksSecrets whether a rule was replaced by `reject`, because it contains a password
public record PrimaryConfiguration(
        Map<String, String> parameters,
        Optional<String> hba,
        Path identFile,
        Optional<String> ident,
        boolean lacksSecrets) {
    private static final String RESTORE_COMMAND = "restore_command";

    /// Finds the primary, and compares the running server of this host with it. Blocks.
    ///
    /// @throws IOException also if the rules refer to a file that this host lacks
    public static PrimaryConfiguration read(
            ReplicationPlan plan, int backend, LocalServer server, Duration limit)
            throws IOException {
        ReplicationPlan.Member primary =
                PrimaryComparison.findPrimary(plan, backend, new TimeLimit(limit));
        Source local = query -> Sql.askAsOwner(server, query);
        try (Sql sql = PrimaryComparison.session(plan, primary, ReplicationPlan.DATABASE)) {
            Source remote = PrimaryComparison.source(sql);
            ServerProfile theirs = ServerProfile.read(remote);
            var pair =
                    ConfigurationPair.of(
                            theirs,
                            ServerProfile.readInBatch(local),
                            ConfigurationCopy.stored(remote),
                            ConfigurationCopy.ofFiles(local),
                            HostWording.LOCAL);
            Path identFile = Path.of(pair.local().value("ident_file"));
            Optional<String> hba =
                    rules(pair, ConfigurationCopy.HBA, Path.of(pair.local().value("hba_file")))
                            .map(text ->
                                    RuleText.withoutFormerHosts(
                                            text, PrimaryComparison.addresses(plan)));
            Optional<String> explained = hba.map(RuleText::explainingSecrets);
            return new PrimaryConfiguration(
                    parameters(pair, theirs),
                    explained,
                    identFile,
                    rules(pair, ConfigurationCopy.IDENT, identFile),
                    !explained.equals(hba));
        }
    }

    /// A value is left out if the server might not start with it. The comparison then reports the difference.
    ///
    /// @param visible the primary as SQL shows it; its copy has only a checksum of a confidential value
    private static Map<String, String> parameters(ConfigurationPair pair, ServerProfile visible) {
        Map<String, String> values = new TreeMap<>();
        for (HostFinding difference : pair.settingDifferences(Map.of())) {
            String name = difference.subject();
            Setting wanted = name == null ? null : pair.primary().settings().get(name);
            if (name != null
                    && wanted != null
                    && HarmfulValues.objectionToParameter(name).isEmpty()
                    && HarmfulValues.ofMemory(name, wanted.value()).isEmpty()
                    && (!Confidential.isSecret(name, wanted.value())
                            || wanted.equals(visible.settings().get(name)))) {
                values.put(name, wanted.text());
            }
        }
        restoreCommand(pair, visible).ifPresent(command -> values.put(RESTORE_COMMAND, command));
        return values;
    }

    /// The hosts may differ in this parameter, so no comparison would report that a host archives WAL but cannot read the archive.
    private static Optional<String> restoreCommand(ConfigurationPair pair, ServerProfile visible) {
        return Optional.ofNullable(visible.settings().get(RESTORE_COMMAND))
                .filter(setting -> setting.origin() == ServerProfile.Origin.FILE)
                .map(Setting::value)
                .filter(command ->
                        !command.isEmpty()
                                && pair.local().value(RESTORE_COMMAND).isEmpty()
                                && !pair.isIntended(RESTORE_COMMAND));
    }

    private static Optional<String> rules(ConfigurationPair pair, String name, Path file)
            throws IOException {
        Optional<String> text =
                pair.primaryFiles()
                        .filter(_ -> !pair.isIntended(name))
                        .flatMap(copy -> copy.rules(name));
        Optional<Path> missing = text.flatMap(it -> RuleText.missingInclude(file, it));
        if (missing.isPresent()) {
            throw new IOException(
                    "the primary's "
                            + name
                            + " refers to "
                            + missing.get()
                            + ", which this host lacks");
        }
        return text;
    }
}
