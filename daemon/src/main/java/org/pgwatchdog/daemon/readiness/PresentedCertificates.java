package org.pgwatchdog.daemon.readiness;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/// Reads the certificates that a running server presents. It trusts none of them, so the handshake always ends there.
final class PresentedCertificates implements X509TrustManager {
    private static final int SSL_REQUEST = 80_877_103;
    private static final int LIMIT_MILLIS = 2000;

    private List<X509Certificate> chain = List.of();

    private PresentedCertificates() {}

    /// Connects to a server that speaks PostgreSQL's protocol. Blocks, with a limit.
    static List<X509Certificate> of(String host, int port) throws IOException {
        PresentedCertificates seen = new PresentedCertificates();
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), LIMIT_MILLIS);
            socket.setSoTimeout(LIMIT_MILLIS);
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(8).putInt(8).putInt(SSL_REQUEST).array());
            if (socket.getInputStream().read() != 'S') {
                throw new IOException("the server does not offer TLS");
            }
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {seen}, null);
            try (SSLSocket tls =
                    (SSLSocket) context.getSocketFactory().createSocket(socket, host, port, true)) {
                tls.startHandshake();
            }
        } catch (SSLException | GeneralSecurityException e) {
            if (seen.chain.isEmpty()) {
                throw new IOException(e.getMessage(), e);
            }
        }
        return seen.chain;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] presented, String type)
            throws CertificateException {
        chain = List.of(presented);
        throw new CertificateException("only the certificates were needed");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] presented, String type)
            throws CertificateException {
        throw new CertificateException("this is not a server");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
