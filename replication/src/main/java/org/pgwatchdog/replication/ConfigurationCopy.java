package org.pgwatchdog.replication;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.pgwatchdog.database.ConfigurationFiles;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.replication.parameters.Confidential;
import org.pgwatchdog.replication.parameters.ServerProfile.Origin;
import org.pgwatchdog.replication.parameters.ServerProfile.Setting;
import org.pgwatchdog.replication.parameters.ServerProfile.Source;
import org.pgwatchdog.replication.parameters.SettingComparison;
import org.pgwatchdog.replication.sql.Sql;

/// What the configuration files of a server contain, without passwords. Each node keeps this copy in the data directory,
/// where `replication_user` can read it from other hosts.
///
/// SQL alone would not do. A session cannot see the server's value of a parameter that its driver or role overrides, such as
/// `timezone` or `statement_timeout`, and only a superuser can read pg_ident.conf and the options in pg_hba.conf.
public final class ConfigurationCopy {
    /// The custom parameter that lists the parameters and files whose differences are not reported.
    /// Only for pgwatchdog's own modules.
    public static final String INTENDED = SettingComparison.INTENDED;

    /// Only for pgwatchdog's own modules.
    public static final String HBA = "pg_hba.conf";

    static final String IDENT = "pg_ident.conf";

    private static final String FILE = "pgwatchdog.configuration";
    private static final String VALUE = "value.";
    private static final String BUILT_IN = "default.";
    private static final String ORIGIN = "origin.";

    /// The operator's own value of [#INTENDED], if [#hideSecrets] has added to it.
    private static final String DECLARED = "intended";

    /// A larger file is neither copied nor compared.
    static final int RULES_BYTES_MAX = 128 << 10;

    /// `set_config` converts the units, so that `600s` equals `10min`. It takes effect only for this statement.
    private static final String PARAMETERS =
            """
            SELECT lower(f.name), regexp_replace(CASE WHEN f.applied AND s.unit IS NOT NULL AND s.context IN ('user', 'superuser')
                AND s.name <> 'transaction_timeout' THEN set_config(s.name, f.setting, true) ELSE f.setting END, '[[:cntrl:]]', ' ', 'g'),
              coalesce(s.boot_val, ''), CASE WHEN f.sourcefile LIKE '%/postgresql.auto.conf' THEN 'ALTER_SYSTEM' ELSE 'FILE' END
            FROM (SELECT DISTINCT ON (lower(name)) * FROM pg_file_settings WHERE name IS NOT NULL ORDER BY lower(name), seqno DESC) f
              LEFT JOIN pg_settings s ON lower(s.name) = lower(f.name)
            UNION ALL SELECT name, setting, '', 'PATH' FROM pg_settings WHERE name IN ('hba_file', 'ident_file')\
            """;

    private final Properties entries;

    private ConfigurationCopy(Properties entries) {
        this.entries = entries;
        hideSecrets();
    }

    /// Hides the secrets that earlier releases do not recognize. Such a release would see a difference and show its own value,
    /// so it is told that the difference is intended.
    private void hideSecrets() {
        for (String name : names().sorted().toList()) {
            String value = entries.getProperty(VALUE + name, "");
            if (!Confidential.isHiddenByAllReleases(name) && Confidential.isSecret(name, value)) {
                String intended = entries.getProperty(VALUE + INTENDED, "");
                entries.putIfAbsent(DECLARED, intended);
                entries.setProperty(VALUE + INTENDED, intended + "," + name);
                entries.setProperty(VALUE + name, Confidential.shown(name, value));
            }
        }
    }

    /// Reads the configuration of a running server of this host, and stores the copy. Blocks.
    public static void store(LocalServer server) throws IOException {
        ofFiles(query -> Sql.askAsOwner(server, query)).storeIn(server);
    }

    /// @param owner a superuser's sessions with a server of this host
    static ConfigurationCopy ofFiles(Source owner) throws IOException {
        Properties entries = new Properties();
        for (List<String> row : owner.rows(4, PARAMETERS)) {
            String name = row.get(0);
            if (row.get(3).equals("PATH")) {
                Path file = Path.of(row.get(1));
                if (Files.isReadable(file) && Files.size(file) <= RULES_BYTES_MAX) {
                    entries.setProperty(
                            name.equals("hba_file") ? HBA : IDENT,
                            RuleText.withoutSecrets(
                                    Files.readString(file, StandardCharsets.ISO_8859_1)));
                }
            } else if (!SettingComparison.belongsToHost(name)) {
                boolean hidden = Confidential.isHiddenByAllReleases(name) && !row.get(1).isEmpty();
                entries.setProperty(
                        VALUE + name, hidden ? Confidential.checksum(row.get(1)) : row.get(1));
                entries.setProperty(BUILT_IN + name, row.get(2));
                entries.setProperty(ORIGIN + name, row.get(3));
            }
        }
        return new ConfigurationCopy(entries);
    }

    /// Reads the stored copy of any server; empty if it has none, or if the role may not read files.
    static Optional<ConfigurationCopy> stored(Source server) throws IOException {
        String mayRead =
                "SELECT has_function_privilege('pg_read_binary_file(text, bigint, bigint, boolean)', 'EXECUTE')::int";
        if (!server.ask(mayRead).contains(List.of("1"))) {
            return Optional.empty();
        }
        List<List<String>> rows = server.ask(RemoteFile.query(FILE));
        if (rows.isEmpty()) {
            return Optional.empty();
        }
        Properties entries = new Properties();
        try {
            byte[] bytes = HexFormat.of().parseHex(rows.getFirst().getFirst());
            entries.load(new StringReader(new String(bytes, StandardCharsets.UTF_8)));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
        return Optional.of(new ConfigurationCopy(entries));
    }

    void storeIn(LocalServer server) throws IOException {
        StringWriter text = new StringWriter();
        entries.store(text, null);
        new ConfigurationFiles(server)
                .store(
                        FILE,
                        text.toString()
                                .replaceFirst(
                                        "#.*", "# Written by pgwatchdog for the other hosts."));
    }

    /// The parameters that the files set.
    Stream<String> names() {
        return entries.stringPropertyNames().stream()
                .filter(key -> key.startsWith(VALUE))
                .map(key -> key.substring(VALUE.length()));
    }

    /// The value of a parameter according to the files.
    ///
    /// @param other a copy that sets the parameter if this one does not, and that therefore knows its default
    Setting setting(String name, ConfigurationCopy other) {
        String value = entries.getProperty(VALUE + name);
        if (value == null) {
            return new Setting(
                    other.entries.getProperty(BUILT_IN + name, ""),
                    "",
                    Origin.DEFAULT,
                    false,
                    false);
        }
        boolean altered = Origin.ALTER_SYSTEM.name().equals(entries.getProperty(ORIGIN + name));
        return new Setting(value, "", altered ? Origin.ALTER_SYSTEM : Origin.FILE, false, false);
    }

    /// The text of [#HBA] or [#IDENT]; empty if it could not be read.
    Optional<String> rules(String file) {
        return Optional.ofNullable(entries.getProperty(file));
    }

    /// The names in [#INTENDED].
    List<String> intended() {
        return namesIn(entries.getProperty(DECLARED, entries.getProperty(VALUE + INTENDED, "")));
    }

    static List<String> namesIn(String intended) {
        return List.of(intended.toLowerCase(Locale.ROOT).split("[\\s,]+", -1));
    }
}
