package org.pgwatchdog.replication.parameters;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.command.shell.ShellWord;
import org.pgwatchdog.replication.advice.HostWording;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.parameters.ServerProfile.Source;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.replication.sql.Sql;

/// What the primary's databases need from a host, and what a base backup does not bring: directories for the tablespaces,
/// libraries, extensions and locales. Files are examined with the privileges of this process. One thread.
public final class HostRequirements {
    /// An in-place tablespace has a relative location, and lies in the data directory.
    private static final String TABLESPACES =
            "SELECT spcname, pg_tablespace_location(oid) FROM pg_tablespace WHERE pg_tablespace_location(oid) LIKE '/%'";

    private static final String DATABASES =
            """
            SELECT datname, datcollate, datctype, (datallowconn AND datconnlimit <> -2)::int,
              coalesce(to_jsonb(d) ->> 'datlocprovider', 'c'), current_setting('server_version_num')::int / 10000
            FROM pg_database d ORDER BY datname <> 'postgres', datname\
            """;

    /// The extensions of one database, and the providers and locales of the collations that its objects use.
    private static final String OBJECTS =
            """
            SELECT 'extension', extname::text FROM pg_extension UNION
            SELECT collprovider::text, coalesce(collcollate::text, '-') FROM pg_collation c WHERE collprovider IN ('c', 'i') AND EXISTS
              (SELECT FROM pg_depend WHERE refclassid = 'pg_collation'::regclass AND refobjid = c.oid)\
            """;

    // The constant columns tell the results of a batch apart.
    private static final String AVAILABLE = "SELECT name, 1, 1 FROM pg_available_extensions";
    private static final String LIBDIR =
            "SELECT setting, 1, 1, 1 FROM pg_config WHERE name = 'PKGLIBDIR'";

    /// `pg_collation` lists only the locales that existed at the time of `initdb`, so the server tries each one in
    /// the custom parameter `pgwatchdog.locales`.
    private static final String MISSING_LOCALES =
            """
            DO $$ DECLARE name text; missing text[] := '{}'; BEGIN
              FOREACH name IN ARRAY string_to_array(current_setting('pgwatchdog.locales'), E'\\n') LOOP
                BEGIN PERFORM set_config('lc_time', name, true);
                EXCEPTION WHEN invalid_parameter_value THEN missing := missing || name; END;
              END LOOP;
              PERFORM set_config('pgwatchdog.locales', missing::text, false);
            END $$;
            SELECT unnest(current_setting('pgwatchdog.locales')::text[]), 1\
            """;

    private static final List<String> PRELOADS =
            List.of("shared_preload_libraries", "session_preload_libraries");

    private static final List<String> LOCALE_SETTINGS =
            List.of("lc_messages", "lc_monetary", "lc_numeric", "lc_time");

    private final Map<String, String> tablespaces = new TreeMap<>();
    private final List<String> databases = new ArrayList<>();
    private final HostWording host;
    private final CollationVersions collations;

    /// Each of these maps a name to the first database that needs it.
    private final Map<String, String> databaseLocales = new TreeMap<>();

    private final Map<String, String> collationLocales = new TreeMap<>();
    private final Map<String, String> extensions = new TreeMap<>();

    /// Reads the catalogs that all databases of the primary share.
    public HostRequirements(Source primary, HostWording host) throws IOException {
        this.host = host;
        primary.rows(2, TABLESPACES).forEach(row -> tablespaces.put(row.get(0), row.get(1)));
        List<List<String>> all = primary.rows(6, DATABASES);
        this.collations =
                new CollationVersions(
                        primary, all.isEmpty() ? 0 : Integer.parseInt(all.getFirst().getLast()));
        for (List<String> row : all) {
            collations.use(row.get(4), row.get(1), row.get(0));
            databaseLocales.putIfAbsent(row.get(1), row.get(0));
            databaseLocales.putIfAbsent(row.get(2), row.get(0));
            if (row.get(3).equals("1")) {
                databases.add(row.get(0));
            }
        }
    }

    /// The databases of the primary that accept connections.
    public List<String> databases() {
        return databases;
    }

    /// Adds what one of the [#databases] needs.
    public void addDatabase(String name, Source database) throws IOException {
        for (List<String> row : database.rows(2, OBJECTS)) {
            if (row.get(0).equals("extension")) {
                extensions.putIfAbsent(row.get(1), name);
                continue;
            }
            collations.use(row.get(0), row.get(1), name);
            if (row.get(0).equals("c")) {
                collationLocales.putIfAbsent(row.get(1), name);
            }
        }
    }

    /// The tablespaces whose directories cannot be used on this host.
    ///
    /// @param data the data directory of this host
    /// @param version the primary's major version
    public List<HostFinding> unusableDirectories(Path data, int version) throws IOException {
        List<HostFinding> found = new ArrayList<>();
        for (Map.Entry<String, String> tablespace : tablespaces.entrySet()) {
            String location = tablespace.getValue();
            Path directory = Path.of(location);
            String subject =
                    "the directory " + location + " of the tablespace " + tablespace.getKey();
            if (!Files.isDirectory(directory)) {
                found.add(
                        FindingKind.STANDBY_WOULD_FAIL.onHost(
                                subject
                                        + " does not exist on "
                                        + host.inCause()
                                        + ", or PostgreSQL's user cannot reach it",
                                "mount its volume if it has one, then run: install -d -o postgres -g postgres -m 700 "
                                        + ShellWord.of(location)));
            } else if (!Files.isWritable(directory) || !Files.isReadable(directory)) {
                found.add(
                        FindingKind.STANDBY_WOULD_FAIL.onHost(
                                subject
                                        + " is not writable for PostgreSQL's user on "
                                        + host.inCause(),
                                "make sure that its volume is writable, then run: chown postgres: %1$s && chmod 700 %1$s"
                                        .formatted(ShellWord.of(location))));
            } else if (!entries(directory, "PG_" + version + "_*").isEmpty()
                    && !isLinked(directory, data)) {
                found.add(
                        FindingKind.STANDBY_WOULD_FAIL.onHost(
                                subject
                                        + " contains files that do not belong to the server in "
                                        + data,
                                "if no other server uses its subdirectory PG_"
                                        + version
                                        + "_*, move that away"));
            }
        }
        return found;
    }

    private static boolean isLinked(Path directory, Path data) throws IOException {
        for (Path link : entries(data.resolve("pg_tblspc"), "*")) {
            if (Files.exists(link) && Files.isSameFile(link, directory)) {
                return true;
            }
        }
        return false;
    }

    private static List<Path> entries(Path directory, String glob) throws IOException {
        List<Path> found = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, glob)) {
                entries.forEach(found::add);
            }
        }
        return found;
    }

    /// The libraries, extensions and locales that this host lacks, or has in another version.
    ///
    /// @param local a superuser's sessions with the server of this host
    public List<HostFinding> missingSoftware(Source local, SettingComparison settings)
            throws IOException {
        Map<String, String> uses = localeUses(settings.primary());
        String locales =
                "SET pgwatchdog.locales = "
                        + Sql.literal(String.join("\n", uses.keySet()))
                        + ";\n"
                        + MISSING_LOCALES;
        Source answers = local.batch(LIBDIR, AVAILABLE, locales);
        List<HostFinding> found = new ArrayList<>(missingLibraries(answers, settings));
        found.addAll(missingExtensions(answers, settings.primary().version()));
        found.addAll(missingLocales(names(answers.rows(2, locales)), uses, settings));
        found.addAll(collations.differences(local, settings.primary().version(), host));
        return found;
    }

    /// The extensions that this host lacks for this major version.
    private List<HostFinding> missingExtensions(Source local, int version) throws IOException {
        List<HostFinding> found = new ArrayList<>();
        Set<String> available = names(local.rows(3, AVAILABLE));
        extensions.forEach((name, database) -> {
            if (!available.contains(name)) {
                found.add(
                        FindingKind.SOFTWARE_MISSING.onHost(
                                "the extension %s of the database %s is not installed on %s, so queries that use it would fail here"
                                        .formatted(name, database, host.inCause()),
                                "install the package that provides it for PostgreSQL " + version));
            }
        });

        return found;
    }

    private static Set<String> names(List<List<String>> rows) {
        return rows.stream().map(List::getFirst).collect(Collectors.toCollection(TreeSet::new));
    }

    private List<HostFinding> missingLibraries(Source local, SettingComparison settings)
            throws IOException {
        String libdir = local.row(4, LIBDIR).getFirst();
        List<HostFinding> found = new ArrayList<>();
        for (String parameter : PRELOADS) {
            for (String library : libraries(settings.primary().value(parameter))) {
                if (!isInstalled(
                        library,
                        libdir,
                        settings.standbyValue("dynamic_library_path"),
                        Path.of(settings.local().value("data_directory")))) {
                    boolean isLoaded =
                            libraries(settings.standbyValue(parameter)).contains(library);
                    found.add(
                            (isLoaded ? FindingKind.STANDBY_WOULD_FAIL : FindingKind.HOST_DIFFERS)
                                    .onHost(
                                            "the library %s in the primary's %s is not installed on %s%s"
                                                    .formatted(
                                                            library,
                                                            parameter,
                                                            host.inCause(),
                                                            isLoaded
                                                                    ? ", so the standby would fail to load it"
                                                                    : ""),
                                            "install the package that provides it for PostgreSQL "
                                                    + settings.primary().version()));
                }
            }
        }
        return found;
    }

    static List<String> libraries(String setting) {
        return Stream.of(setting.split(",", -1))
                .map(name -> name.strip().replace("\"", ""))
                .filter(name -> !name.isEmpty())
                .toList();
    }

    /// Searches as PostgreSQL does; see "Dynamic Loading" in its manual.
    /// @param path `dynamic_library_path`
    static boolean isInstalled(String library, String libdir, String path, Path data) {
        Stream<String> candidates =
                library.contains("/")
                        ? Stream.of(library)
                        : Stream.of(path.split(":", -1))
                                .map(directory -> directory + "/" + library);
        return candidates
                .map(name -> name.replace("$libdir", libdir))
                .flatMap(name -> Stream.of(name, name + ".so"))
                .anyMatch(name -> Files.isRegularFile(data.resolve(name)));
    }

    /// What needs each locale.
    private Map<String, String> localeUses(ServerProfile primary) {
        Map<String, String> uses = new TreeMap<>();
        databaseLocales.forEach((locale, name) -> uses.put(locale, "the database " + name));
        for (String parameter : LOCALE_SETTINGS) {
            uses.putIfAbsent(primary.value(parameter), "the primary's " + parameter);
        }
        collationLocales.forEach(
                (locale, name) -> uses.putIfAbsent(locale, "a collation in the database " + name));
        uses.remove("");
        return uses;
    }

    private List<HostFinding> missingLocales(
            Set<String> missing, Map<String, String> uses, SettingComparison settings) {
        Set<String> essential = new TreeSet<>(databaseLocales.keySet());
        LOCALE_SETTINGS.stream()
                .filter(settings::isCopied)
                .map(settings.primary()::value)
                .forEach(essential::add);
        return missing.stream()
                .map(locale ->
                        (essential.contains(locale)
                                        ? FindingKind.STANDBY_WOULD_FAIL
                                        : FindingKind.HOST_DIFFERS)
                                .onHost(
                                        "the locale %s of %s is not installed on %s"
                                                .formatted(
                                                        locale, uses.get(locale), host.inCause()),
                                        "install it (Debian: dpkg-reconfigure locales; RHEL: a glibc-langpack package),"
                                                + " and restart PostgreSQL on "
                                                + host.inRemedy()))
                .toList();
    }
}
