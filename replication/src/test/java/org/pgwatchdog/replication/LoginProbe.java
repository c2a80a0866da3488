package org.pgwatchdog.replication;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.pgwatchdog.replication.hba.Login;

/// Begins logins on loopback. Unlike `psql`, it can choose its own address.
final class LoginProbe {
    private static final String HOST = "127.0.0.1";
    private static final int SSL_REQUEST = 80877103;
    private static final int PROTOCOL_3 = 3 << 16;

    private final SSLContext tls = SSLContext.getInstance("TLS");

    /// Creates `server.crt` and `server.key` in this directory, and trusts them.
    LoginProbe(Path directory) throws Exception {
        String command =
                "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test -keyout server.key -out server.crt";
        Process openssl =
                new ProcessBuilder(List.of(command.split(" ", -1)))
                        .directory(directory.toFile())
                        .start();
        String errors = new String(openssl.getErrorStream().readAllBytes(), UTF_8);
        assertThat(openssl.waitFor()).as(errors).isZero();
        Files.setOwner(directory.resolve("server.key"), Files.getOwner(directory));
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        try (InputStream in = Files.newInputStream(directory.resolve("server.crt"))) {
            trusted.setCertificateEntry(
                    "server", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(trusted);
        tls.init(null, trust.getTrustManagers(), null);
    }

    /// Whether the server asks for the password. Otherwise it must refuse the login because of its rules.
    boolean isAdmitted(int port, Login login) throws IOException {
        try (Socket plain = new Socket(HOST, port, login.from().orElseThrow(), 0)) {
            plain.setSoTimeout(30_000);
            plain.setTcpNoDelay(true);
            if (login.encryption() == Login.Encryption.NONE) {
                return begin(plain, login);
            }
            send(plain, SSL_REQUEST, "");
            assertThat((char) plain.getInputStream().read()).isEqualTo('S');
            Socket encrypted = tls.getSocketFactory().createSocket(plain, HOST, port, true);
            return begin(encrypted, login);
        }
    }

    private static boolean begin(Socket socket, Login login) throws IOException {
        String target =
                login.database().equals(Login.REPLICATION)
                        ? "replication\0true"
                        : "database\0" + login.database();
        send(socket, PROTOCOL_3, "user\0" + login.user() + "\0" + target + "\0\0");
        DataInputStream in = new DataInputStream(socket.getInputStream());
        boolean asks = in.readByte() == 'R';
        String body = new String(in.readNBytes(in.readInt() - 4), UTF_8);
        if (!asks) {
            assertThat(body).containsAnyOf("hba.conf", "host rejected");
        }
        return asks;
    }

    private static void send(Socket socket, int code, String body) throws IOException {
        int length = 8 + body.length();
        socket.getOutputStream()
                .write(
                        ByteBuffer.allocate(length)
                                .putInt(length)
                                .putInt(code)
                                .put(body.getBytes(ISO_8859_1))
                                .array());
    }
}
