package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pgwatchdog.daemon.wiring.ServedAddresses;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.replication.Prerequisites.Lack;
import org.pgwatchdog.replication.Prerequisites.Place;

/// What a PostgreSQL server needs for the clients of `primary_ip`: it must listen on that address, and its certificate must name it.
///
/// `setup` replaces only the placeholder certificate of Debian's package and its own. It keeps the new one outside the data
/// directory, which a base backup replaces. A purge of the package must leave it in place.
final class PrimaryAddressChanges {
    private static final String SETTINGS =
            """
            SELECT name, setting FROM pg_catalog.pg_settings WHERE name IN ('listen_addresses', 'ssl', 'ssl_cert_file')
            UNION SELECT 'tls_rules', '' FROM pg_catalog.pg_hba_file_rules WHERE type IN ('hostssl', 'hostnossl')
            """;

    private static final String PLACEHOLDER = "/etc/ssl/certs/ssl-cert-snakeoil.pem";

    private final String address;
    private final Path certificate;
    private final Path key;
    private final List<Lack> lacks = new ArrayList<>();
    private final SetupReport report = new SetupReport();
    private final List<FileChange> files = new ArrayList<>();

    /// @param directory that of pgwatchdog's own files
    PrimaryAddressChanges(String address, Path directory) {
        this.address = address;
        this.certificate = directory.resolve("postgresql-server.crt");
        this.key = directory.resolve("postgresql-server.key");
    }

    /// Asks the server. The process must have the privileges of its owner.
    ///
    /// @param host the name of this host
    /// @param isTranslated see [ServedAddresses#include]
    void look(LocalServer server, String host, boolean isTranslated) throws IOException {
        Map<String, String> settings = new HashMap<>();
        server.askAsOwner(SETTINGS).forEach(row -> settings.put(row.getFirst(), row.getLast()));
        List<String> listening = List.of(settings.getOrDefault("listen_addresses", "").split(","));
        // A server cannot listen on one address that its host does not have yet.
        boolean listens =
                ServedAddresses.include(
                        listening.stream().filter(one -> !one.strip().equals(address)).toList(),
                        address,
                        isTranslated);
        if (!listens) {
            lacks.add(
                    new Lack(
                            Place.SETTING_AT_START,
                            "listen_addresses = '*'",
                            "clients connect to the primary address"));
        }
        boolean hasTls = "on".equals(settings.get("ssl"));
        Path used = server.data().path().resolve(settings.getOrDefault("ssl_cert_file", ""));
        if (hasTls && ServerCertificate.names(used, address)) {
            return;
        }
        if (hasTls && !used.equals(certificate) && !used.toString().equals(PLACEHOLDER)) {
            report.warn(
                    "the certificate "
                            + used
                            + " does not name "
                            + address
                            + ". With sslmode=verify-full, clients of the primary address must use a host name"
                            + " that it does name");
            return;
        }
        if (!hasTls && settings.containsKey("tls_rules")) {
            report.warn(
                    "clients of the primary address cannot use TLS. setup leaves ssl off, because the hostssl and"
                            + " hostnossl rules of pg_hba.conf would then admit other clients");
            return;
        }
        planCertificate(host, Files.getOwner(server.data().path()).getName());
        if (!hasTls) {
            lacks.add(
                    new Lack(Place.SETTING, "ssl = on", "for the clients of the primary address"));
        }
        if (!used.equals(certificate)) {
            String reason = "this certificate names the primary address";
            lacks.add(new Lack(Place.SETTING, "ssl_cert_file = '" + certificate + "'", reason));
            lacks.add(new Lack(Place.SETTING, "ssl_key_file = '" + key + "'", "see ssl_cert_file"));
        }
    }

    private void planCertificate(String host, String owner) throws IOException {
        if (ServerCertificate.names(certificate, address) && Files.exists(key)) {
            return;
        }
        ServerCertificate made = ServerCertificate.generate("PostgreSQL", List.of(host, address));
        files.add(FileChange.of(key, made.key(), new FileChange.Access.Secret(owner)));
        files.add(FileChange.open(certificate, made.certificate()));
        report.add(
                certificate
                        + ": a self-signed TLS certificate for PostgreSQL, with its key beside it");
    }

    /// The lines for postgresql.conf.
    List<Lack> lacks() {
        return lacks;
    }

    SetupReport report() {
        return report;
    }

    /// The certificate and its key, which root writes into its own directory.
    List<FileChange> files() {
        return files;
    }
}
