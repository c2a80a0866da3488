import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/// Stand-ins for PostgreSQL and Pgpool-II in the training run of `packaging/training.sh`. They give the fixed answers of a
/// healthy primary and its standby, so that a daemon runs the code that it needs after a boot. They store nothing and accept
/// every login. Host N listens on the address 127.0.0.(N + 1).
///
/// `java TrainingServers.java DIRECTORY PORT`: the directory with `server.p12` and the data directories `nN/data`, and the
/// first port of the cluster (see `loopback-cluster.sh`). The program prints `ready` when it listens, and then each query
/// that it does not know. Such a query fails as it would without the necessary privilege.
class TrainingServers {
    private static final int STANDBY = 0;

    /// The trainee is on this host, because the host of the primary needs the most code.
    private static final int PRIMARY = 1;

    private static final int PGPOOL_PORTS = 20;
    private static final int BACKEND_PORTS = 40;
    private static final int PCP_PORTS = 43;

    private static final String PASSWORD = "training";
    private static final long SYSTEM_ID = 7_000_000_000_000_000_001L;
    private static final String POSITION = "50331976";
    private static final String LSN = "0/3000148";
    private static final String STARTED = "2026-01-01 00:00:00+00";

    private static final int SSL_REQUEST = 80877103;

    private static Path directory;
    private static int firstPort;
    private static SSLContext tls;

    private interface Service {
        void serve(Socket socket) throws IOException, GeneralSecurityException;
    }

    public static void main(String[] words) throws IOException, GeneralSecurityException {
        directory = Path.of(words[0]);
        firstPort = Integer.parseInt(words[1]);
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        char[] password = PASSWORD.toCharArray();
        keys.init(KeyStore.getInstance(directory.resolve("server.p12").toFile(), password), password);
        tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        for (int host : List.of(STANDBY, PRIMARY)) {
            var postgresql = new Postgresql(host);
            postgresql.writeControlFile();
            listen(host, BACKEND_PORTS, postgresql);
            listen(host, PGPOOL_PORTS, new Postgresql(PRIMARY));
            listen(host, PCP_PORTS, new Pcp());
        }
        System.out.println("ready");
    }

    private static String address(int host) {
        return "127.0.0." + (host + 1);
    }

    private static String backendPort(int host) {
        return Integer.toString(firstPort + BACKEND_PORTS + host);
    }

    private static Path dataDirectory(int host) {
        return directory.resolve("n" + host, "data");
    }

    private static void listen(int host, int ports, Service service) throws IOException {
        var listener = new ServerSocket(firstPort + ports + host, 0, InetAddress.ofLiteral(address(host)));
        Thread.ofPlatform().start(() -> {
            try (listener) {
                while (true) {
                    Socket socket = listener.accept();
                    Thread.ofPlatform().start(() -> serve(socket, service));
                }
            } catch (IOException e) {
                e.printStackTrace();
            }
        });
    }

    private static void serve(Socket socket, Service service) {
        try (socket) {
            socket.setTcpNoDelay(true);
            service.serve(socket);
        } catch (IOException _) {
            // The client has closed the connection.
        } catch (GeneralSecurityException e) {
            e.printStackTrace();
        }
    }

    /// A connection. Both protocols have messages that consist of a type, a length and a body.
    private static final class Messages {
        private final Socket socket;
        private final DataInputStream in;
        private final ByteArrayOutputStream out = new ByteArrayOutputStream();

        /// The queries of this session's prepared statements, by name.
        private final Map<String, String> prepared = new ConcurrentHashMap<>();

        Messages(Socket socket) throws IOException {
            this.socket = socket;
            this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        }

        /// Sends what has been added, and reads the type of the next message.
        char nextType() throws IOException {
            out.writeTo(socket.getOutputStream());
            out.reset();
            return (char) in.readUnsignedByte();
        }

        byte[] body() throws IOException {
            return in.readNBytes(in.readInt() - Integer.BYTES);
        }

        String text() throws IOException {
            return new String(body(), UTF_8);
        }

        void add(char type, Object... parts) {
            byte[] body = encode(parts);
            out.write(type);
            out.writeBytes(encode(body.length + Integer.BYTES, body));
        }

        /// A string is terminated by a zero byte.
        static byte[] encode(Object... parts) {
            var bytes = new ByteArrayOutputStream();
            for (Object part : parts) {
                bytes.writeBytes(switch (part) {
                    case Short number -> ByteBuffer.allocate(Short.BYTES).putShort(number).array();
                    case Integer number -> ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
                    case byte[] raw -> raw;
                    default -> (part + "\0").getBytes(UTF_8);
                });
            }
            return bytes.toByteArray();
        }
    }

    /// A PostgreSQL server with the simple query protocol. It asks for a password only on a connection with TLS.
    private record Postgresql(int host) implements Service {
        private static final int TEXT_TYPE = 25;
        private static final Map<String, String> PARAMETERS = Map.of(
                "server_version", "15.0",
                "client_encoding", "UTF8",
                "DateStyle", "ISO, MDY",
                "TimeZone", "UTC",
                "integer_datetimes", "on",
                "standard_conforming_strings", "on");

        /// Writes the fields of `pg_control` that the daemon reads: system identifier, state, checkpoint and timeline.
        void writeControlFile() throws IOException {
            var control = ByteBuffer.allocate(8192).order(ByteOrder.nativeOrder());
            control.putLong(0, SYSTEM_ID).putInt(16, host == PRIMARY ? 6 : 5).putLong(32, Long.parseLong(POSITION)).putInt(48, 1);
            Files.write(dataDirectory(host).resolve("global/pg_control"), control.array());
        }

        @Override
        public void serve(Socket socket) throws IOException, GeneralSecurityException {
            var client = new Messages(socket);
            if (ByteBuffer.wrap(client.body()).getInt() == SSL_REQUEST) {
                socket.getOutputStream().write('S');
                client = new Messages(tls.getSocketFactory().createSocket(socket, null, true));
                client.body();
                authenticate(client);
            }
            client.add('R', 0);
            for (var parameter : PARAMETERS.entrySet()) {
                client.add('S', parameter.getKey(), parameter.getValue());
            }
            client.add('K', 1, 1);
            while (true) {
                client.add('Z', new byte[] {'I'});
                if (client.nextType() != 'Q') {
                    return;
                }
                answer(client, client.text().replace("\0", "").strip());
            }
        }

        /// Performs the server's part of SCRAM-SHA-256 (RFC 5802), without checking the client's proof.
        private static void authenticate(Messages client) throws IOException, GeneralSecurityException {
            client.add('R', 10, "SCRAM-SHA-256-PLUS", "SCRAM-SHA-256", "");
            client.nextType();
            String first = client.text();
            first = first.substring(first.indexOf(",n=") + 1);
            byte[] salt = PASSWORD.getBytes(UTF_8);
            // PostgreSQL uses 4096 iterations. Fewer run the same code.
            int iterations = 16;
            String challenge = first.substring(first.indexOf(",r=") + 1) + "server,s=" + base64(salt) + ",i=" + iterations;
            client.add('R', 11, challenge.getBytes(UTF_8));
            client.nextType();
            String last = client.text();
            byte[] salted = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(new PBEKeySpec(PASSWORD.toCharArray(), salt, iterations, 256))
                    .getEncoded();
            String exchange = first + "," + challenge + "," + last.substring(0, last.indexOf(",p="));
            client.add('R', 12, ("v=" + base64(hmac(hmac(salted, "Server Key"), exchange))).getBytes(UTF_8));
        }

        private static byte[] hmac(byte[] key, String text) throws GeneralSecurityException {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
            return mac.doFinal(text.getBytes(UTF_8));
        }

        private static String base64(byte[] bytes) {
            return Base64.getEncoder().encodeToString(bytes);
        }

        private void answer(Messages client, String query) {
            if (query.isEmpty()) {
                client.add('I');
            } else if (query.startsWith("SET ")) {
                client.add('C', "SET");
            } else if (query.startsWith("PREPARE ")) {
                String[] words = query.split(" ", 4);
                client.prepared.put(words[1], words[3]);
                client.add('C', "PREPARE");
            } else if (query.startsWith("EXECUTE ")) {
                answer(client, client.prepared.get(query.substring("EXECUTE ".length())));
            } else {
                new Answers(host).rows(query).ifPresentOrElse(rows -> send(client, rows), () -> {
                    System.out.println("unknown query: " + query);
                    client.add('E', "SERROR", "C42501", "Mthe stand-in does not know this query", "");
                });
            }
        }

        private static void send(Messages client, List<List<String>> rows) {
            short columns = (short) (rows.isEmpty() ? 1 : rows.getFirst().size());
            List<Object> description = new ArrayList<>(List.of(columns));
            for (int column = 0; column < columns; column++) {
                description.add(Messages.encode("value", 0, (short) 0, TEXT_TYPE, (short) -1, -1, (short) 0));
            }
            client.add('T', description.toArray());
            for (List<String> row : rows) {
                List<Object> values = new ArrayList<>(List.of(columns));
                row.forEach(value -> values.add(Messages.encode(value.length(), value.getBytes(UTF_8))));
                client.add('D', values.toArray());
            }
            client.add('C', "SELECT " + rows.size());
        }
    }

    /// The results of the daemon's queries on one server. A query is recognized by a characteristic part of its text.
    private record Answers(int host) {
        private static final List<String> WITHOUT_ROWS =
                List.of("pg_db_role_setting LEFT JOIN", "FROM pg_file_settings)", "WHERE pending_restart", "_replication_slot(",
                        "SELECT xmin FROM pg_database");

        Optional<List<List<String>>> rows(String query) {
            boolean primary = host == PRIMARY;
            if (query.contains("AS standby OFFSET 0")) {
                return row(selectList(query).stream().map(this::reportColumn).toArray(String[]::new));
            } else if (query.contains("current_setting('max_slot_wal_keep_size', true)")) {
                return row("1073741824", "0", "-1", "8", "", "", "");
            } else if (query.contains("current_setting('listen_addresses')")) {
                return row("*", "1");
            } else if (query.contains("LEFT JOIN pg_stat_replication")) {
                return rowOfPrimary("00000001", POSITION, synchronousNames(), "f", "100", "backend" + STANDBY, "t", "t",
                        POSITION, POSITION, address(STANDBY), POSITION, POSITION, Long.toString(SYSTEM_ID), STARTED);
            } else if (query.contains("SELECT application_name, state")) {
                return rowOfPrimary("backend" + STANDBY, "streaming", "quorum", "0");
            } else if (query.contains("SELECT status, conninfo")) {
                return row("streaming", conninfo(), address(PRIMARY), backendPort(PRIMARY), "1");
            } else if (query.contains("pg_walfile_name(pg_current_wal_lsn())")) {
                return row(LSN, "000000010000000000000003");
            } else if (query.contains("SELECT pg_last_wal_replay_lsn(), ")) {
                return row(LSN, LSN);
            } else if (query.contains("FROM bisection")) {
                return row("16777216");
            } else if (query.contains("SELECT reset_val, source")) {
                return row("on", "f", "on");
            } else if (WITHOUT_ROWS.stream().anyMatch(query::contains)) {
                return Optional.of(List.of());
            }
            return switch (query.replace("pg_catalog.", "")) {
                case "SELECT pg_is_in_recovery()", "SELECT pg_is_in_recovery() FROM pg_control_system()" -> row(primary ? "f" : "t");
                case "SELECT NOT pg_is_in_recovery()" -> row(primary ? "t" : "f");
                case "SHOW synchronous_standby_names" -> row(synchronousNames());
                case "SHOW TRANSACTION ISOLATION LEVEL" -> row("read committed");
                case "SELECT 1", "SELECT timeline_id FROM pg_control_checkpoint()" -> row("1");
                default -> Optional.empty();
            };
        }

        /// The value of one expression in the query for a server's report. The first part that it contains decides.
        private String reportColumn(String expression) {
            boolean primary = host == PRIMARY;
            String[][] values = {
                {"system_identifier", Long.toString(SYSTEM_ID)},
                {"_time()", STARTED},
                {"received_tli", "00000001"},
                {"timeline_id", "1"},
                {"- '0/0'", POSITION},
                {"server_version_num", "15"},
                {"synchronous_standby_names", synchronousNames()},
                {"primary_conninfo", primary ? "" : conninfo()},
                {"primary_slot_name", primary ? "" : "pgwatchdog_" + host},
                {"receiver_activity", primary ? "ABSENT" : "STREAMING"},
                {"'physical'", primary ? "pgwatchdog_" + STANDBY + " t 0 f" : ""},
                {"count(*)", primary ? "1" : "0"},
                {"current_setting('max_", "10"},
            };
            for (String[] value : values) {
                if (expression.contains(value[0])) {
                    return value[1];
                }
            }
            return expression.equals("standby") && !primary ? "t" : "";
        }

        /// The expressions between `SELECT` and `FROM`.
        private static List<String> selectList(String query) {
            List<String> expressions = new ArrayList<>();
            int start = "SELECT".length();
            int depth = 0;
            int at = start;
            for (; depth > 0 || !query.startsWith("FROM", at); at++) {
                char character = query.charAt(at);
                depth += character == '(' ? 1 : character == ')' ? -1 : 0;
                if (depth == 0 && character == ',') {
                    expressions.add(query.substring(start, at).strip());
                    start = at + 1;
                }
            }
            expressions.add(query.substring(start, at).strip());
            return expressions;
        }

        private String synchronousNames() {
            return "ANY 1 (\"backend" + (host == PRIMARY ? STANDBY : PRIMARY) + "\")";
        }

        /// The `primary_conninfo` that the daemon has written, or else one that names the primary.
        private String conninfo() {
            try {
                return Files.readAllLines(dataDirectory(host).resolve("postgresql.auto.conf")).stream()
                        .filter(line -> line.startsWith("primary_conninfo"))
                        .map(line -> line.substring(line.indexOf('\'') + 1, line.lastIndexOf('\'')).replace("''", "'"))
                        .findFirst()
                        .orElse("host=" + address(PRIMARY) + " port=" + backendPort(PRIMARY));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private Optional<List<List<String>>> rowOfPrimary(String... values) {
            return host == PRIMARY ? row(values) : Optional.of(List.of());
        }

        private static Optional<List<List<String>>> row(String... values) {
            return Optional.of(List.of(List.of(values)));
        }
    }

    /// The PCP port of one Pgpool-II 4.3, which remembers the backends that have been detached.
    private static final class Pcp implements Service {
        private static final String COMPLETE = "CommandComplete";

        private final Map<String, String> statuses = new ConcurrentHashMap<>();

        @Override
        public void serve(Socket socket) throws IOException {
            var client = new Messages(socket);
            for (char request = client.nextType(); request != 'X'; request = client.nextType()) {
                String backend = client.text().split("[\0 ]", 2)[0];
                char type = Character.toLowerCase(request);
                switch (request) {
                    case 'M' -> client.add(type, 0);
                    case 'R' -> client.add(type, "AuthenticationOK");
                    case 'L' -> client.add(type, COMPLETE, "2");
                    case 'B' -> {
                        client.add(type, "ArraySize", 1);
                        client.add(type, "ProcessConfig", "prefer_lower_delay_standby", "off", "");
                        client.add(type, COMPLETE);
                    }
                    case 'H' -> addStatistics(client, backend);
                    case 'C', 'D' -> {
                        statuses.put(backend, request == 'C' ? "up" : "down");
                        client.add(type, COMPLETE);
                    }
                    default -> {
                        System.out.println("unknown PCP request: " + request);
                        client.add('E', "SERROR", "Mthe stand-in does not know this request", "");
                    }
                }
            }
        }

        private void addStatistics(Messages client, String backend) {
            int host = Integer.parseInt(backend);
            client.add('h', COMPLETE, backend, address(host), backendPort(host), statuses.getOrDefault(backend, "up"),
                    host == PRIMARY ? "primary" : "standby", "", "0", "0", "0", "0", "0", "0.0", "0", "0", "0", "0.0", "", "", "", "");
        }
    }
}
