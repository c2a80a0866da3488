package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.database.rebuild.RebuildOptions;
import org.pgwatchdog.replication.epoch.FullCopy;
import org.pgwatchdog.replication.epoch.FullRecord;
import org.pgwatchdog.replication.epoch.Terms;
import org.pgwatchdog.replication.member.FullMember;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.FailoverLimits;
import org.pgwatchdog.replication.rules.Forecast;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.slots.SlotPolicy;
import org.pgwatchdog.replication.sql.Sql;
import org.pgwatchdog.session.LoginTarget;
import org.pgwatchdog.session.PoolPassword;
import org.pgwatchdog.session.testing.FreePorts;
import org.pgwatchdog.session.testing.ServerDirectories;

/// Three real PostgreSQL servers on loopback, each with a [Replication] beside it, and in place of the watchdogs a backend
/// status that the test sets. Node 0 leads. The first server is the primary; the others begin with empty directories.
///
/// `-Dpostgres.programs=DIRECTORY` names another PostgreSQL than the newest of this machine.
final class Trio implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("patience", 90));

    /// Describes the assertions on rows. `./test` accepts no repetition of a test that has failed with this description.
    static final String ROWS = "SAFETY: the servers have the expected rows";

    private static final List<Integer> ALL = List.of(0, 1, 2);
    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");
    private static final Map<String, Path> TEMPLATES = new HashMap<>();

    final Set<Integer> attached = ConcurrentHashMap.newKeySet();
    final List<String> promotions = new CopyOnWriteArrayList<>();
    final List<String> events = new CopyOnWriteArrayList<>();
    volatile int primary;

    /// Keeps the keepers from undoing what a test prepares.
    volatile boolean paused;

    /// Whether a node that is stopped expects to be started again.
    volatile boolean restarting;

    /// Whether all nodes are in maintenance mode.
    volatile boolean maintenance;

    /// The backend whose node fails every CUT_OFF, after a delay.
    volatile int slowToCutOff = -1;

    /// The node that knows no leader, so that its supervisor rests; negative for none.
    volatile int outOfTouch = -1;

    /// The backends whose hosts have begun to shut down, but have not asked to be taken out of service yet.
    final Set<Integer> shuttingDown = ConcurrentHashMap.newKeySet();

    /// The backends whose hosts have a node even while it is stopped.
    final Set<Integer> expectedNodes = ConcurrentHashMap.newKeySet();

    /// Why the watchdogs would not begin a failover.
    volatile Optional<String> obstacle = Optional.empty();

    /// The results of the readiness checks, which only a daemon collects.
    volatile Optional<EvidenceSource> evidence = Optional.empty();

    volatile IntConsumer beforePromotion = _ -> {};

    /// Runs before the leader gets the reply to a promotion on another node, and can replace that reply.
    volatile UnaryOperator<Reply> afterPromotion = reply -> reply;

    /// How many more times the leader reports that its Pgpool-II is still changing its backends.
    final AtomicInteger poolBehind = new AtomicInteger();

    /// How many more times the leader reports that it is carrying out another event.
    final AtomicInteger otherEvents = new AtomicInteger();

    long slotLimit = 1L << 30;
    SlotPolicy slotPolicy = SlotPolicy.DEFAULT;
    boolean autoCopy;
    RebuildOptions rebuild = RebuildOptions.DEFAULTS;
    FailoverLimits limits = FailoverLimits.NONE;

    /// Each node's copy of the cluster record. It outlasts the node, as a file would.
    final Map<Integer, FullCopy> copies = new ConcurrentHashMap<>();

    private final Path programs;
    private final Path home = ServerDirectories.create("pgwatchdog-trio");
    private final List<Integer> ports = new ArrayList<>();
    private final Map<Integer, Replication> nodes = new ConcurrentHashMap<>();

    Trio(String... settings) throws Exception {
        this(programs(), settings);
    }

    Trio(Path programs, String... settings) throws Exception {
        this.programs = programs;
        ALL.forEach(_ -> ports.add(FreePorts.next()));
        if (IS_ROOT) {
            Files.setOwner(
                    home,
                    home.getFileSystem()
                            .getUserPrincipalLookupService()
                            .lookupPrincipalByName("postgres"));
        }
        try {
            createAll(settings);
        } catch (Exception | AssertionError e) {
            close();
            throw e;
        }
    }

    private void createAll(String... settings) throws Exception {
        password("it's: a \\secret");
        for (int id : ALL) {
            create(id, settings);
        }
        Prerequisites needs = new Prerequisites(plan(), 0, server(0));
        needs.grant(needs.lacks(false), "it's: a \\secret");
        sql(0, "SET synchronous_commit = local; CREATE TABLE written (n int)");
        attached.add(0);
    }

    static Path programs() throws IOException {
        Optional<Path> found =
                Optional.ofNullable(System.getProperty("postgres.programs")).map(Path::of);
        Path debian = Path.of("/usr/lib/postgresql");
        if (found.isEmpty() && Files.isDirectory(debian)) {
            try (Stream<Path> versions = Files.list(debian)) {
                found =
                        versions.map(version -> version.resolve("bin"))
                                .filter(bin -> Files.exists(bin.resolve("pg_rewind")))
                                .max(Comparator.naturalOrder());
            }
        }
        assumeTrue(
                found.isPresent() || Boolean.getBoolean("itest.required"),
                "needs an installed PostgreSQL, with pg_rewind");
        return found.orElseThrow();
    }

    /// The result of `initdb` for this server, which all tests of this process copy. Each server has its own system identifier.
    private Path template(int id) throws Exception {
        synchronized (TEMPLATES) {
            String key = programs + " " + id;
            if (!TEMPLATES.containsKey(key)) {
                Path data = Path.of(sh("mktemp -d -t pgwatchdog-template.XXXXXX"));
                Runtime.getRuntime().addShutdownHook(new Thread(() -> removeTemplate(data)));
                sh("initdb -D %s -A trust --no-sync --wal-segsize=1 >/dev/null".formatted(data));
                TEMPLATES.put(key, data);
            }
            return TEMPLATES.get(key);
        }
    }

    private static void removeTemplate(Path data) {
        try {
            new ProcessBuilder("rm", "-rf", data.toString()).start().onExit().join();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// A new database, as a package makes it.
    private void create(int id, String... settings) throws Exception {
        sh("cp -a %s d%d".formatted(template(id), id));
        Files.writeString(
                data(id).resolve("pg_hba.conf"),
                "local all all trust\nhost all,replication all 127.0.0.1/32 scram-sha-256\n");
        Files.writeString(
                data(id).resolve("postgresql.conf"),
                """
                port = %d
                listen_addresses = '127.0.0.1'
                unix_socket_directories = '%s'
                fsync = off
                shared_buffers = 8MB
                wal_log_hints = on
                wal_retrieve_retry_interval = 500ms
                %s
                """
                        .formatted(ports.get(id), home, String.join("\n", settings)),
                StandardOpenOption.APPEND);
        start(id);
    }

    /// Has the others copy the first, and waits until they stream.
    Trio form() throws Exception {
        for (int id : List.of(1, 2)) {
            server(id).orderCopy();
        }
        ALL.forEach(this::startNode);
        try {
            awaitFollowing(1, 2);
        } catch (AssertionError e) {
            close();
            throw e;
        }
        return this;
    }

    ReplicationPlan plan() {
        return new ReplicationPlan(
                ALL.stream()
                        .map(id ->
                                new ReplicationPlan.Member(
                                        id, "127.0.0.1", ports.get(id), "db" + id))
                        .toList(),
                "pgwatchdog",
                new PoolPassword(
                        "replication_password",
                        "",
                        Optional.of(home.resolve("pool_passwd")),
                        Optional.empty()),
                "sslmode=disable",
                slotLimit,
                autoCopy,
                slotPolicy);
    }

    void password(String clear) throws IOException {
        Files.writeString(
                home.resolve("pool_passwd"),
                "pgwatchdog:TEXT" + clear.replace("\\", "\\\\").replace(":", "\\:") + "\n");
    }

    Prerequisites prerequisites(int id) throws IOException {
        return new Prerequisites(plan(), id, server(id));
    }

    LocalServer server(int id) {
        return new LocalServer(id, data(id), home, rebuild);
    }

    /// The way to a server by its socket.
    Upstream asOwner(int id) {
        return new Upstream(
                "host=%s port=%d dbname=postgres".formatted(home, ports.get(id)), "", "");
    }

    /// A session such as pgwatchdog has with a server of its own host.
    Sql session(int id) throws IOException {
        LoginTarget login = login(id);
        return new Sql(() -> List.of(login), false);
    }

    LoginTarget login(int id) throws IOException {
        String owner = Files.getOwner(data(id)).getName();
        return new LoginTarget(
                home.toString(), ports.get(id), "postgres", owner, PoolPassword.NONE, "test");
    }

    Path data(int id) {
        return home.resolve("d" + id);
    }

    /// Waits until the leader has a record with this primary and these synchronous standbys.
    void awaitRecord(int backend, Integer... standbys) {
        until(
                "the record of backend " + backend + " with " + List.of(standbys),
                () -> {
                    ClusterRecord record = record().base();
                    return record.primary() == backend
                            && record.standbys().equals(Set.of(standbys));
                });
    }

    /// The leader's copy of the cluster record.
    FullRecord record() {
        return copies.getOrDefault(0, FullCopy.BLANK).record();
    }

    void startNode(int id) {
        Replication node = new Replication(plan(), limits, Map.of(id, server(id)), new View(id));
        nodes.put(id, node);
        node.start();
    }

    /// From then on its database is one on a host without a pgwatchdog.
    void stopNode(int id) {
        nodes.remove(id).close();
    }

    Replication leader() {
        return nodes.get(0);
    }

    Replication node(int id) {
        return nodes.get(id);
    }

    /// What the cluster does around the step that promotes.
    Reply failOver(int successor) {
        int old = primary;
        Reply reply = leader().failOver(old, successor);
        attached.remove(old);
        primary = reply.succeeded() ? reply.report().backend() : -1;
        nodes.values().forEach(Replication::changed);
        return reply;
    }

    Report report(int id) {
        return leader().carryOut(Order.of(Order.Kind.LOOK, id)).report();
    }

    void awaitFollowing(int... ids) {
        for (int id : ids) {
            until(
                    "backend " + id + " follows",
                    () ->
                            report(id).streamsFrom(primary)
                                    && attached.contains(id)
                                    && report(id).trouble().isNone());
        }
    }

    Trouble awaitTrouble(int id, Trouble.Code code) {
        until(code + " of backend " + id, () -> report(id).trouble().code() == code);
        return report(id).trouble();
    }

    Forecast forecast() {
        return leader().forecast(ALL.stream().map(this::report).toList());
    }

    Trouble awaitWarning(int id, Trouble.Code code) {
        AtomicReference<Trouble> found = new AtomicReference<>();
        until(
                code + " in the forecast for backend " + id,
                () -> {
                    forecast().warnings().stream()
                            .filter(one -> one.backend() == id && one.trouble().code() == code)
                            .forEach(one -> found.set(one.trouble()));
                    return found.get() != null;
                });
        return found.get();
    }

    /// Waits until all servers have these rows.
    void awaitRows(String expected) {
        ALL.forEach(id ->
                until(
                        ROWS + ": " + expected + " on backend " + id,
                        () -> report(id).answers() && rows(id).equals(expected)));
    }

    /// Keeps a stopped server from coming back, as if its host were lost.
    void loseForGood(int id) throws Exception {
        sh("mv d%1$d/global/pg_control d%1$d/global/lost".formatted(id));
    }

    /// Leaves a session running this statement, which must end in `pg_sleep`.
    void sleepIn(int id, String statement) throws Exception {
        Files.writeString(home.resolve("sleep.sql"), statement);
        sh(
                "psql -h \"$PWD\" -p %d -f sleep.sql postgres >/dev/null 2>&1 &"
                        .formatted(ports.get(id)));
        until(
                "the session",
                () ->
                        sql(
                                        id,
                                        "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'")
                                .equals("1"));
    }

    /// Writes a checkpoint while a transaction has more subtransactions than a snapshot can list.
    void openSubtransactions(int id) throws Exception {
        sleepIn(
                id,
                "DO $$ BEGIN FOR i IN 1..100 LOOP BEGIN INSERT INTO written VALUES (-i);"
                        + " EXCEPTION WHEN unique_violation THEN NULL; END; END LOOP; PERFORM pg_sleep(600); END $$");
        sql(id, "SELECT txid_current(); CHECKPOINT");
    }

    /// Waits until backend 1 or 2 is the primary, and returns the other one.
    int awaitEitherSuccessor() {
        until(
                "a primary",
                () -> report(1).is(Report.State.PRIMARY) || report(2).is(Report.State.PRIMARY));
        primary = report(1).is(Report.State.PRIMARY) ? 1 : 2;
        return 3 - primary;
    }

    void until(String what, Callable<Boolean> condition) {
        try {
            await().atMost(PATIENCE).pollInterval(Duration.ofMillis(200)).until(condition);
        } catch (ConditionTimeoutException e) {
            List<Report> reports = leader().reports();
            long primaries = reports.stream().filter(one -> one.is(Report.State.PRIMARY)).count();
            throw new AssertionError(
                    (primaries > 1
                                    ? "SAFETY: there are several primaries; not seen: "
                                    : "not seen: ")
                            + what
                            + "\n"
                            + String.join("\n", events)
                            + "\n"
                            + reports
                            + logs(),
                    e);
        }
    }

    private String logs() {
        try {
            return "\n" + sh("tail -n 15 log?");
        } catch (Exception e) {
            return "\nno logs: " + e;
        }
    }

    void start(int id) throws Exception {
        sh("pg_ctl -D d%1$d -w -l log%1$d start >/dev/null".formatted(id));
    }

    /// @param mode `fast`, or `immediate` for a crash
    void stop(int id, String mode) throws Exception {
        sh("pg_ctl -D d%d -w -m %s stop >/dev/null".formatted(id, mode));
    }

    /// Has a standby receive nothing, as if its network were gone.
    void cutOff(int id) {
        assertThat(leader().carryOut(Order.of(Order.Kind.CUT_OFF, id)).failure())
                .isEqualTo(Trouble.NONE);
    }

    String sql(int id, String statements) throws IOException {
        return server(id).askAsOwner(statements).stream()
                .map(row -> String.join(" ", row))
                .collect(Collectors.joining("\n"));
    }

    String rows(int id) throws IOException {
        return sql(id, "SELECT string_agg(n::text, ',' ORDER BY n) FROM written");
    }

    /// Has the primary begin so many new files of its log, and remove the old ones that it may.
    void useUpLog(int files) throws IOException {
        sql(
                primary,
                "SELECT pg_logical_emit_message(false, '', ''), pg_switch_wal();\n".repeat(files)
                        + "CHECKPOINT; CHECKPOINT");
    }

    /// Runs a script as the owner of the servers, in the directory that has them.
    String sh(String script) throws Exception {
        List<String> words =
                new ArrayList<>(
                        IS_ROOT
                                ? List.of(
                                        "setpriv",
                                        "--reuid=postgres",
                                        "--regid=postgres",
                                        "--init-groups")
                                : List.of());
        words.addAll(List.of("sh", "-ec", "PATH=" + programs + ":$PATH; " + script));
        Process process =
                new ProcessBuilder(words)
                        .directory(home.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(script + "\n" + output).isZero();
        return output.strip();
    }

    @Override
    public void close() throws Exception {
        if (!Files.exists(home)) {
            return;
        }
        nodes.values().forEach(Replication::close);
        sh(
                // A keeper may still be in the middle of a restart.
                """
                for attempt in 1 2 3 4 5; do
                    for data in d?; do pg_ctl -D $data -w -m immediate stop >/dev/null 2>&1 || :; done
                    rm -rf "$PWD" && exit
                    sleep 1
                done
                exit 1
                """);
    }

    private FullMember member(int id) {
        return request -> {
            if (!nodes.containsKey(id)) {
                throw new IOException("node " + id + " does not run");
            }
            return copies.compute(
                    id, (_, copy) -> (copy == null ? FullCopy.BLANK : copy).after(request));
        };
    }

    /// The cluster as one node sees it.
    private final class View implements Cluster {
        private final int id;

        View(int id) {
            this.id = id;
        }

        @Override
        public ClusterView view() {
            return new ClusterView(id != outOfTouch, paused, primary, attached);
        }

        @Override
        public boolean leads() {
            return id == 0;
        }

        @Override
        public void beforePromotion() {
            beforePromotion.accept(id);
        }

        @Override
        public boolean isRestarting() {
            return restarting;
        }

        @Override
        public boolean isInMaintenance() {
            return maintenance;
        }

        @Override
        public Reply leadRestart(int backend, Supplier<Reply> step) {
            return step.get();
        }

        @Override
        public boolean mayFailOver() {
            return leads();
        }

        @Override
        public boolean hasDaemon(int backend) {
            return nodes.containsKey(backend) || expectedNodes.contains(backend);
        }

        @Override
        public Optional<EvidenceSource> evidence() {
            return evidence;
        }

        @Override
        public Optional<String> failoverObstacle(int failed, boolean hostLost) {
            return obstacle;
        }

        @Override
        public Optional<Reply> send(Order order) {
            return send(order, Terms.NONE);
        }

        @Override
        public Optional<Reply> send(Order order, Terms terms) {
            if (order.kind() == Order.Kind.IS_LEAVING && shuttingDown.contains(order.backend())) {
                return Optional.of(Reply.done(order.backend(), "leaving"));
            }
            if (order.kind() == Order.Kind.CUT_OFF && order.backend() == slowToCutOff) {
                boolean _ = Waits.sleep(Duration.ofMillis(2500));
                return Optional.of(Reply.failed(order.backend(), "no answer"));
            }
            Optional<Reply> reply =
                    Optional.ofNullable(nodes.get(order.kind().isForLeader() ? 0 : order.backend()))
                            .flatMap(node -> node.answer(order, terms));
            return order.kind() == Order.Kind.PROMOTE ? reply.map(afterPromotion) : reply;
        }

        @Override
        public Optional<String> setAttached(int backend, boolean now) {
            boolean _ = now ? attached.add(backend) : attached.remove(backend);
            return Optional.empty();
        }

        @Override
        public Optional<String> switchOver(int successor) {
            return Optional.of(failOver(successor))
                    .filter(reply -> !reply.succeeded())
                    .map(reply -> reply.failure().toString());
        }

        @Override
        public boolean isChangingBackends() {
            return otherEvents.getAndUpdate(times -> Math.max(0, times - 1)) > 0;
        }

        @Override
        public boolean isPoolBehind() {
            return poolBehind.getAndUpdate(times -> Math.max(0, times - 1)) > 0;
        }

        @Override
        public List<RecordMember> recordMembers() {
            return ALL.stream().<RecordMember>map(Trio.this::member).toList();
        }

        @Override
        public FullCopy localFullRecord() {
            return copies.getOrDefault(id, FullCopy.BLANK);
        }

        @Override
        public void recordEvent(PromotionEvent code, String text) {
            promotions.add(code + " " + text);
        }

        @Override
        public void tell(boolean warning, String text) {
            events.add(text);
        }
    }
}
