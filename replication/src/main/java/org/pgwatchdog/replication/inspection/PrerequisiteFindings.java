package org.pgwatchdog.replication.inspection;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.pgwatchdog.replication.Prerequisites;
import org.pgwatchdog.replication.Prerequisites.Lack;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.rules.HostFinding;

/// The findings that follow from the changes which `setup` would make on a server.
public record PrerequisiteFindings(int backend, Prerequisites server) {
    /// The remedy for a setting that awaits a restart.
    public static final String RESTART =
            "restart PostgreSQL; in a running cluster, use pgwatchdog database restart";

    private static final String SETUP = "pgwatchdog setup --edit-postgresql";

    /// Queries the server. Blocks.
    ///
    /// @param awaitsCopy whether a base backup is about to bring the roles of the primary
    public List<HostFinding> find(boolean awaitsCopy) throws IOException {
        List<HostFinding> found = new ArrayList<>();
        for (Lack lack : server.lacks(false)) {
            if (!awaitsCopy || lack.place() != Prerequisites.Place.ROLE) {
                found.add(ofRequired(lack));
            }
        }
        server.unknownVersion().map(text -> unknownVersion(backend, text)).ifPresent(found::add);
        List<Lack> recommended = server.recommendations();
        if (!recommended.isEmpty()) {
            String lines = recommended.stream().map(Lack::line).collect(Collectors.joining(", "));
            found.add(
                    FindingKind.SETTING_RECOMMENDED.onBackend(
                            backend,
                            "backend %d should have %s (%s)"
                                    .formatted(backend, lines, recommended.getFirst().reason()),
                            SETUP));
        }
        return found;
    }

    /// The finding with the text of [Prerequisites#unknownVersion].
    public static HostFinding unknownVersion(int backend, String warning) {
        return FindingKind.SETTING_RECOMMENDED.onBackend(
                backend, warning, "upgrade pgwatchdog, or test a failover before you rely on it");
    }

    private HostFinding ofRequired(Lack lack) {
        String what = lack.line() + " (" + lack.reason() + ")";
        if (server.awaitsRestart(lack)) {
            return FindingKind.PREREQUISITE_PENDING.onBackend(
                    backend, "backend " + backend + " needs a restart to apply " + what, RESTART);
        }
        return FindingKind.PREREQUISITE_MISSING.onBackend(
                backend,
                "backend " + backend + " lacks " + what,
                switch (lack.place()) {
                    case ELSEWHERE -> "make this change manually";
                    case ROLE -> SETUP + ", on the primary's host";
                    case SETTING, SETTING_AT_START, ACCESS -> SETUP;
                });
    }
}
