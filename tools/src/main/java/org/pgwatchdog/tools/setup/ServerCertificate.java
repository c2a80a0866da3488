package org.pgwatchdog.tools.setup;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.ExtensionsGenerator;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.TBSCertificate;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.asn1.x509.V3TBSCertificateGenerator;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;

/// A self-signed TLS certificate and its private key, both in PEM format.
record ServerCertificate(String certificate, String key) {
    private static final Duration VALIDITY = Duration.ofDays(3650);

    /// The certificate is valid from this long ago, because the clocks of clients can be behind.
    private static final Duration CLOCK_TOLERANCE = Duration.ofDays(1);

    private static final int SERIAL_BITS = 127;
    private static final int PEM_LINE_LENGTH = 64;

    /// @param program the server that presents it
    /// @param names the host names and IP addresses by which clients reach the server. The first is also the subject, which
    ///     must differ between hosts, so that a client can trust the certificates of all of them
    static ServerCertificate generate(String program, List<String> names) throws IOException {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            KeyPair pair = generator.generateKeyPair();
            TBSCertificate content = content(program, names, pair);
            Signature signature = Signature.getInstance("SHA256withECDSA");
            signature.initSign(pair.getPrivate());
            signature.update(content.getEncoded());
            ASN1Encodable[] parts = {
                content, content.getSignature(), new DERBitString(signature.sign())
            };
            return new ServerCertificate(
                    pem("CERTIFICATE", new DERSequence(parts).getEncoded()),
                    pem("PRIVATE KEY", pair.getPrivate().getEncoded()));
        } catch (GeneralSecurityException e) {
            throw new IOException("could not generate a TLS certificate: " + e.getMessage(), e);
        }
    }

    /// Whether the certificate in this file has this host name or IP address. A file that cannot be read names nothing.
    static boolean names(Path file, String wanted) {
        try (InputStream in = Files.newInputStream(file)) {
            var read =
                    (X509Certificate)
                            CertificateFactory.getInstance("X.509").generateCertificate(in);
            var names = read.getSubjectAlternativeNames();
            GeneralName expected = name(wanted);
            return names != null
                    && names.stream()
                            .filter(one -> one.getFirst().equals(expected.getTagNo()))
                            .map(one -> name(String.valueOf(one.get(1))))
                            .anyMatch(expected::equals);
        } catch (IOException | GeneralSecurityException | IllegalArgumentException _) {
            return false;
        }
    }

    private static TBSCertificate content(String program, List<String> names, KeyPair pair)
            throws IOException {
        X500Name subject =
                new X500NameBuilder()
                        .addRDN(BCStyle.CN, program)
                        .addRDN(BCStyle.DC, names.getFirst())
                        .build();
        ExtensionsGenerator extensions = new ExtensionsGenerator();
        extensions.addExtension(
                Extension.subjectAlternativeName,
                false,
                new GeneralNames(
                        names.stream().map(ServerCertificate::name).toArray(GeneralName[]::new)));
        Instant now = Instant.now();
        V3TBSCertificateGenerator content = new V3TBSCertificateGenerator();
        content.setSerialNumber(new ASN1Integer(new BigInteger(SERIAL_BITS, new SecureRandom())));
        content.setSignature(new AlgorithmIdentifier(X9ObjectIdentifiers.ecdsa_with_SHA256));
        content.setIssuer(subject);
        content.setSubject(subject);
        content.setStartDate(new Time(Date.from(now.minus(CLOCK_TOLERANCE))));
        content.setEndDate(new Time(Date.from(now.plus(VALIDITY))));
        content.setSubjectPublicKeyInfo(
                SubjectPublicKeyInfo.getInstance(pair.getPublic().getEncoded()));
        content.setExtensions(extensions.generate());
        return content.generateTBSCertificate();
    }

    private static GeneralName name(String text) {
        boolean isAddress = NetUtil.isValidIpV4Address(text) || NetUtil.isValidIpV6Address(text);
        // A certificate has no place for the zone of an IPv6 address.
        return isAddress
                ? new GeneralName(GeneralName.iPAddress, text.replaceFirst("%.*", ""))
                : new GeneralName(GeneralName.dNSName, text);
    }

    private static String pem(String label, byte[] der) {
        byte[] newline = "\n".getBytes(StandardCharsets.US_ASCII);
        String body = Base64.getMimeEncoder(PEM_LINE_LENGTH, newline).encodeToString(der);
        return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
    }
}
