package org.pgwatchdog.replication;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.rules.HostFinding;

/// The periods of validity of certificates and passwords.
public final class Expiry {
    /// How long before the end of such a period the warning begins.
    private static final Duration NOTICE = Duration.ofDays(30);

    /// A larger file is read only in part.
    private static final int FILE_BYTES_MAX = 1 << 20;

    private static final Pattern PEM =
            Pattern.compile("-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----");

    private Expiry() {}

    /// Returns words such as "expires on 2030-01-31"; empty if the end is not near.
    static Optional<String> describe(Instant end, Instant now) {
        return end.isAfter(now.plus(NOTICE))
                ? Optional.empty()
                : Optional.of(
                        (end.isAfter(now) ? "expires on " : "expired on ")
                                + LocalDate.ofInstant(end, ZoneOffset.UTC));
    }

    /// Reads the certificates of a PEM file, which may also contain a key.
    public static List<X509Certificate> certificatesIn(Path file) throws IOException {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new IOException(file + " is not a readable file");
        }
        List<X509Certificate> chain = new ArrayList<>();
        try (InputStream in = Files.newInputStream(file)) {
            Matcher block =
                    PEM.matcher(
                            new String(in.readNBytes(FILE_BYTES_MAX), StandardCharsets.US_ASCII));
            while (block.find()) {
                var bytes =
                        new ByteArrayInputStream(block.group().getBytes(StandardCharsets.US_ASCII));
                chain.add(
                        (X509Certificate)
                                CertificateFactory.getInstance("X.509").generateCertificate(bytes));
            }
        } catch (CertificateException e) {
            throw new IOException(file + " contains an invalid certificate", e);
        }
        if (chain.isEmpty()) {
            throw new IOException(file + " contains no certificate");
        }
        return chain;
    }

    /// Returns a failure if a certificate of the chain is not valid now, and a warning if one expires soon.
    ///
    /// @param owner the server that presents the chain, for the message
    public static Optional<HostFinding> ofChain(
            List<X509Certificate> chain, Instant now, String owner, String remedy) {
        boolean early = chain.stream().anyMatch(one -> one.getNotBefore().toInstant().isAfter(now));
        Instant end =
                chain.stream()
                        .map(one -> one.getNotAfter().toInstant())
                        .min(Comparator.naturalOrder())
                        .orElseThrow();
        FindingKind kind =
                early || !end.isAfter(now)
                        ? FindingKind.POOL_CERTIFICATE_INVALID
                        : FindingKind.CERTIFICATE_EXPIRES;
        return (early ? Optional.of("is not valid yet") : describe(end, now))
                .map(words -> kind.onHost("the TLS certificate of " + owner + " " + words, remedy));
    }
}
