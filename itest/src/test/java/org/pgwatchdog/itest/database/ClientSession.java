package org.pgwatchdog.itest.database;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// One session of a client, in the network of the thread that opens it. A driver would hide what became of the connection.
public final class ClientSession implements AutoCloseable {
    private static final int PROTOCOL = 3 << 16;
    private static final int MESSAGE_MAX = 65_536;
    private static final byte[] STARTUP = startup();
    private static final byte[] TERMINATE = {'X', 0, 0, 0, 4};

    private final Socket socket = new Socket();
    private final int answerMillis;
    private final DataInputStream in;

    /// Logs in.
    public ClientSession(InetSocketAddress target, int answerMillis) throws IOException {
        this.answerMillis = answerMillis;
        try {
            socket.setSoTimeout(answerMillis);
            socket.setTcpNoDelay(true);
            socket.connect(target, answerMillis);
            in = new DataInputStream(socket.getInputStream());
            socket.getOutputStream().write(STARTUP);
            awaitMessage('Z');
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /// Returns when the server has acknowledged the statement.
    public void send(String statement) throws IOException {
        socket.getOutputStream().write(message('Q', statement));
        awaitMessage('C');
        awaitMessage('Z');
    }

    @Override
    public void close() throws IOException {
        try (socket) {
            socket.getOutputStream().write(TERMINATE);
        } catch (SocketException _) {
            // The other side has closed it first.
        }
    }

    private void awaitMessage(char wanted) throws IOException {
        long end = System.nanoTime() + answerMillis * 1_000_000L;
        while (System.nanoTime() - end < 0) {
            char type = (char) in.readUnsignedByte();
            int length = in.readInt() - 4;
            if (length < 0 || length > MESSAGE_MAX) {
                throw new IOException("a message of " + length + " bytes");
            }
            byte[] body = in.readNBytes(length);
            if (type == 'E') {
                String fields = new String(body, StandardCharsets.UTF_8);
                throw new IOException(fields.replace('\0', ' ').strip());
            }
            if (type == wanted) {
                return;
            }
        }
        throw new IOException("no message " + wanted + " within " + answerMillis + " ms");
    }

    private static byte[] startup() {
        String text =
                String.join("\0", "user", PostgresServer.USER, "database", "postgres", "", "");
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(8 + bytes.length)
                .putInt(8 + bytes.length)
                .putInt(PROTOCOL)
                .put(bytes)
                .array();
    }

    private static byte[] message(char type, String text) {
        byte[] bytes = (text + "\0").getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(5 + bytes.length)
                .put((byte) type)
                .putInt(4 + bytes.length)
                .put(bytes)
                .array();
    }
}
