package org.pgwatchdog.replication.parameters;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pgwatchdog.replication.advice.HostWording;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.parameters.ServerProfile.Source;
import org.pgwatchdog.replication.rules.HostFinding;

/// Compares the versions of the libraries by which the primary's databases sort text. An index that one version has sorted can give
/// wrong results with another one. PostgreSQL reports the version of the C library since release 13. One thread.
final class CollationVersions {
    /// The providers of `pg_collation` whose versions depend on the host.
    private static final Map<String, String> LIBRARIES = Map.of("c", "the C library", "i", "ICU");

    private static final String OF_COLLATIONS =
            """
            SELECT collprovider::text, pg_collation_actual_version(oid) FROM pg_collation
            WHERE collname = 'und-x-icu' OR collprovider = 'c' AND collname <> 'default'\
            """;

    /// For a locale that was installed after `initdb`.
    private static final String OF_DATABASES =
            " UNION SELECT 'c', pg_database_collation_actual_version(oid) FROM pg_database WHERE datlocprovider = 'c'";

    private static final int DATABASE_VERSIONS_SINCE = 15;

    private final Map<String, String> ofPrimary;

    /// The first database that uses each provider.
    private final Map<String, String> users = new TreeMap<>();

    CollationVersions(Source primary, int release) throws IOException {
        this.ofPrimary = read(primary, release);
    }

    /// Notes that a database or one of its objects sorts by this locale.
    void use(String provider, String locale, String database) {
        if (!provider.equals("c") || !locale.matches("(?i)C|POSIX|C\\..*")) {
            users.putIfAbsent(provider, database);
        }
    }

    List<HostFinding> differences(Source local, int release, HostWording host) throws IOException {
        List<HostFinding> found = new ArrayList<>();
        Map<String, String> own =
                users.keySet().stream().anyMatch(ofPrimary::containsKey)
                        ? read(local, release)
                        : Map.of();
        users.forEach((provider, database) -> {
            String theirs = ofPrimary.get(provider);
            String ours = own.get(provider);
            if (theirs != null && ours != null && !ours.equals(theirs)) {
                found.add(
                        FindingKind.HOST_DIFFERS.onHost(
                                "the collations of %s have version %s on %s and %s on the primary, so indexes of the database %s may give wrong results there"
                                        .formatted(
                                                LIBRARIES.get(provider),
                                                ours,
                                                host.inCause(),
                                                theirs,
                                                database),
                                "use the same release of the operating system on all hosts; see \"Upgrade the operating system\" in docs/operate/maintenance.md"));
            }
        });
        return found;
    }

    private static Map<String, String> read(Source server, int release) throws IOException {
        String query =
                "SELECT provider, max(version) FROM (%s%s) AS known (provider, version) WHERE version <> '' GROUP BY 1"
                        .formatted(
                                OF_COLLATIONS,
                                release >= DATABASE_VERSIONS_SINCE ? OF_DATABASES : "");
        Map<String, String> versions = new TreeMap<>();
        server.rows(2, query).forEach(row -> versions.put(row.getFirst(), row.getLast()));
        return versions;
    }
}
