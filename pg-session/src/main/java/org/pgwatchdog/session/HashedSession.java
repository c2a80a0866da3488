package org.pgwatchdog.session;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.bouncycastle.crypto.digests.MD5Digest;

/// A session for users of whom only the MD5 hash of the password is known. The hash is enough for MD5 authentication,
/// but the JDBC driver needs the password itself. Implements only what is needed of the PostgreSQL frontend protocol
/// 3.0: login, simple queries, termination; no TLS.
final class HashedSession implements PgSession {
    private static final int PROTOCOL_3_0 = 196_608;
    private static final int AUTH_OK = 0;
    private static final int AUTH_MD5 = 5;

    private final Socket socket;
    private final DataInputStream in;
    private final OutputStream out;
    private int version;

    private HashedSession(Socket socket) throws IOException {
        this.socket = socket;
        this.in = new DataInputStream(socket.getInputStream());
        this.out = socket.getOutputStream();
    }

    /// Logs in. Blocks up to the limits.
    static HashedSession open(
            LoginTarget target,
            List<InetAddress> addresses,
            LoginTarget.Limits limits,
            Credential.Md5Hash hash,
            String options)
            throws SessionException {
        LoginSockets sockets = new LoginSockets();
        try (Cutoff cutoff = new Cutoff(limits.whole(), sockets::cut)) {
            try {
                Socket socket =
                        ScopedValue.where(LoginSockets.CURRENT, sockets)
                                .call(() -> connect(target, addresses, limits));
                HashedSession session = new HashedSession(socket);
                session.logIn(startup(target, options), hash);
                return session;
            } catch (IOException e) {
                sockets.cut();
                FailureKind kind = sockets.haveConnected() ? FailureKind.DOWN : sockets.failure();
                throw cutoff.struck() && !(e instanceof ConnectException)
                        ? late(limits.whole(), kind)
                        : failure(e, kind);
            }
        }
    }

    /// Connects to the first address that accepts the connection, as native nodes do.
    private static Socket connect(
            LoginTarget target, List<InetAddress> addresses, LoginTarget.Limits limits)
            throws IOException {
        IOException failure = new IOException("no address");
        long end = System.nanoTime() + limits.whole().toNanos();
        int left = addresses.size();
        for (InetAddress address : addresses) {
            Duration share = limits.connectWithin(ServerAddresses.share(end, left--));
            Socket socket = SessionSockets.of(target, share).createSocket();
            try {
                socket.connect(new InetSocketAddress(address, target.port()));
                ServerAddresses.worked(target.host(), target.port(), address);
                return socket;
            } catch (IOException e) {
                LoginSockets.closeQuietly(socket);
                failure = failure instanceof ConnectException ? failure : e;
            }
        }
        throw failure;
    }

    private void logIn(byte[] startup, Credential.Md5Hash hash) throws IOException {
        out.write(startup);
        while (true) {
            Message message = read();
            switch (message.type) {
                case 'E' -> throw error(message);
                case 'R' -> authenticate(message.body, hash);
                case 'S' -> learn(message.body);
                case 'Z' -> {
                    return;
                }
                default -> {
                    // The key for cancelling, and notices.
                }
            }
        }
    }

    private static byte[] startup(LoginTarget target, String options) {
        String words =
                "user\0"
                        + target.user()
                        + "\0database\0"
                        + target.database()
                        + "\0application_name\0"
                        + target.applicationName()
                        + "\0client_encoding\0UTF8\0DateStyle\0ISO"
                        + (options.isEmpty() ? "" : "\0options\0" + options)
                        + "\0\0";
        byte[] bytes = words.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(8 + bytes.length)
                .putInt(8 + bytes.length)
                .putInt(PROTOCOL_3_0)
                .put(bytes)
                .array();
    }

    private void authenticate(ByteBuffer request, Credential.Md5Hash hash) throws IOException {
        int method = request.remaining() < 4 ? -1 : request.getInt();
        if (method == AUTH_OK) {
            return;
        }
        if (method != AUTH_MD5 || request.remaining() < 4) {
            throw new ServerError(
                    "08004",
                    "",
                    "the server requests an authentication method other than md5 (code "
                            + method
                            + "), which does not work with a password that is stored as an md5"
                            + " hash: store it as TEXT or AES");
        }
        byte[] salt = new byte[4];
        request.get(salt);
        MD5Digest md5 = new MD5Digest();
        byte[] digits = hash.digits().getBytes(StandardCharsets.US_ASCII);
        md5.update(digits, 0, digits.length);
        md5.update(salt, 0, salt.length);
        byte[] digest = new byte[md5.getDigestSize()];
        md5.doFinal(digest, 0);
        out.write(message('p', text("md5" + HexFormat.of().formatHex(digest))));
    }

    /// Reads a parameter status message: name, NUL, value, NUL.
    private void learn(ByteBuffer body) {
        String[] words = StandardCharsets.UTF_8.decode(body).toString().split("\0", -1);
        if (words.length >= 2 && words[0].equals("server_version")) {
            version = ServerVersion.number(words[1]);
        }
    }

    @Override
    public List<List<String>> ask(String query, Duration limit) throws SessionException {
        try (Cutoff cutoff = new Cutoff(limit, this::abort)) {
            try {
                // The timeout of an earlier awaitEnd must not shorten this limit.
                socket.setSoTimeout(0);
                out.write(message('Q', text(query)));
                return rowsUntilReady();
            } catch (ServerError e) {
                throw SessionException.ofServer(e.state, e.routine, String.valueOf(e.getMessage()));
            } catch (IOException e) {
                throw cutoff.struck()
                        ? late(limit, FailureKind.DOWN)
                        : failure(e, FailureKind.DOWN);
            }
        }
    }

    private List<List<String>> rowsUntilReady() throws IOException {
        List<List<String>> rows = new ArrayList<>();
        int results = 0;
        ServerError failure = null;
        while (true) {
            Message message = read();
            switch (message.type) {
                case 'D' -> {
                    if (results == 1 && rows.size() < SessionLimits.ROWS_MAX) {
                        rows.add(row(message.body));
                    }
                }
                case 'T' -> results++;
                case 'E' -> failure = error(message);
                case 'Z' -> {
                    if (failure != null) {
                        throw failure;
                    }
                    return rows;
                }
                default -> {
                    // The end of a statement, notices, changed parameters.
                }
            }
        }
    }

    private static List<String> row(ByteBuffer body) throws IOException {
        List<String> row = new ArrayList<>();
        try {
            int columns = body.getShort();
            for (int column = 0; column < columns; column++) {
                // A length beyond the message fails below, without a huge allocation.
                byte[] value = new byte[Math.clamp(body.getInt(), 0, body.remaining() + 1)];
                body.get(value);
                row.add(new String(value, StandardCharsets.UTF_8));
            }
        } catch (java.nio.BufferUnderflowException e) {
            throw new IOException("a data row is shorter than its declared length", e);
        }
        return row;
    }

    @Override
    public boolean awaitEnd(Duration limit) {
        long end = System.nanoTime() + limit.toNanos();
        try (Cutoff _ = new Cutoff(limit.plusSeconds(1), this::abort)) {
            while (true) {
                Duration left = Duration.ofNanos(end - System.nanoTime());
                socket.setSoTimeout(Math.clamp(left.toMillis(), 1, Integer.MAX_VALUE));
                char type = (char) in.readUnsignedByte();
                socket.setSoTimeout(0);
                if (body(type).type == 'E') {
                    return true;
                }
            }
        } catch (SocketTimeoutException _) {
            return false;
        } catch (IOException _) {
            return true;
        }
    }

    @Override
    public int serverVersion() {
        return version;
    }

    @Override
    public void abort() {
        LoginSockets.closeQuietly(socket);
    }

    @Override
    public void close() {
        try {
            out.write(message('X', new byte[0]));
        } catch (IOException _) {
            // The connection is closed already.
        }
        abort();
    }

    private Message read() throws IOException {
        try {
            return body((char) in.readUnsignedByte());
        } catch (EOFException e) {
            throw new IOException("the server closed the connection", e);
        }
    }

    private Message body(char type) throws IOException {
        int length = in.readInt() - 4;
        if (length < 0 || length > SessionLimits.RESULT_BYTES_MAX) {
            throw new IOException("message '" + type + "' with length " + length);
        }
        byte[] body = new byte[length];
        in.readFully(body);
        return new Message(type, ByteBuffer.wrap(body));
    }

    /// The fields `C`, `R` and `M` of an error message.
    private static ServerError error(Message message) {
        String state = "";
        String routine = "";
        String text = "error without text";
        for (String field :
                StandardCharsets.UTF_8.decode(message.body).toString().split("\0", -1)) {
            if (field.startsWith("C")) {
                state = field.substring(1);
            } else if (field.startsWith("R")) {
                routine = field.substring(1);
            } else if (field.startsWith("M")) {
                text = field.substring(1);
            }
        }
        return new ServerError(state, routine, text);
    }

    private static SessionException failure(IOException cause, FailureKind kind) {
        return cause instanceof ServerError error
                ? SessionException.ofServer(
                        error.state, error.routine, String.valueOf(error.getMessage()))
                : SessionException.of(cause, kind);
    }

    private static SessionException late(Duration limit, FailureKind kind) {
        return SessionException.late("no answer within " + limit.toMillis() + " ms", kind);
    }

    private static byte[] text(String text) {
        return (text + "\0").getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] message(char type, byte[] body) {
        return ByteBuffer.allocate(5 + body.length)
                .put((byte) type)
                .putInt(4 + body.length)
                .put(body)
                .array();
    }

    /// One message of the server.
    private record Message(char type, ByteBuffer body) {}

    /// An error message of the server.
    private static final class ServerError extends IOException {
        @java.io.Serial private static final long serialVersionUID = 1L;

        private final String state;
        private final String routine;

        ServerError(String state, String routine, String message) {
            super(message);
            this.state = state;
            this.routine = routine;
        }
    }
}
