package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.replication.Prerequisites.Lack;
import org.pgwatchdog.replication.PrimaryConfiguration;
import org.pgwatchdog.replication.ReplicationPlan;

/// The parameters and access rules that `setup --join` copies from the primary.
///
/// @param source empty if nothing is copied
record CopiedConfiguration(Optional<PrimaryConfiguration> source) {
    static final CopiedConfiguration NONE = new CopiedConfiguration(Optional.empty());

    private static final Duration SEARCH_MAX = Duration.ofSeconds(10);

    static CopiedConfiguration fromPrimary(ReplicationPlan plan, int backend, LocalServer server)
            throws SetupRefusal {
        try {
            return new CopiedConfiguration(
                    Optional.of(PrimaryConfiguration.read(plan, backend, server, SEARCH_MAX)));
        } catch (IOException e) {
            throw new SetupRefusal(
                    "the primary's configuration cannot be copied: "
                            + e.getMessage()
                            + ". Correct that, or add --keep-configuration to keep the configuration of this host");
        }
    }

    Map<String, String> parameters() {
        return source.map(PrimaryConfiguration::parameters).orElse(Map.of());
    }

    /// Whether the primary's value takes the place of this line of postgresql.conf.
    boolean replaces(Lack lack) {
        return parameters().containsKey(lack.line().split(" = ", 2)[0]);
    }

    /// The lines for postgresql.conf.
    List<String> lines() {
        return new TreeMap<>(parameters())
                .entrySet().stream()
                        .map(one ->
                                "%s = '%s'   # pgwatchdog: as on the primary"
                                        .formatted(
                                                one.getKey(),
                                                one.getValue()
                                                        .replace("\\", "\\\\")
                                                        .replace("'", "''")))
                        .toList();
    }

    /// The text that replaces pg_hba.conf.
    Optional<String> hba() {
        return source.flatMap(PrimaryConfiguration::hba);
    }

    Optional<FileChange> identFile() {
        return source.flatMap(primary ->
                primary.ident()
                        .map(text ->
                                FileChange.edited(
                                        primary.identFile(),
                                        text,
                                        primary.identFile().resolveSibling("postgresql.conf"))));
    }

    /// The values are not shown, because a command can contain a password.
    SetupReport report() {
        var lines = new SetupReport();
        if (!parameters().isEmpty()) {
            lines.add(
                    "  copied from the primary into postgresql.conf: "
                            + String.join(", ", new TreeSet<>(parameters().keySet())));
        }
        hba().ifPresent(_ -> lines.add("  copied from the primary: pg_hba.conf and pg_ident.conf"));
        if (source.filter(PrimaryConfiguration::lacksSecrets).isPresent()) {
            lines.warn(
                    "the rules that contain a password were copied as \"reject\". When this host has joined, run on"
                            + " another host: pgwatchdog database apply-rules");
        }
        return lines;
    }
}
