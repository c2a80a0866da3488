package org.pgwatchdog.simulator.replication;

import static org.pgwatchdog.simulator.replication.Branch.RECORD_BYTES;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.rules.Confirmations;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.WalHistory;
import org.pgwatchdog.replication.session.ServerSession;
import org.pgwatchdog.replication.session.SlotSession;
import org.pgwatchdog.replication.slots.SlotChange;
import org.pgwatchdog.replication.slots.SlotState;
import org.pgwatchdog.replication.slots.WalDisk;
import org.pgwatchdog.session.SessionException;

/// The SQL session of one daemon with a [SimPostgres]. Each statement takes time, so its result can be outdated when it arrives.
record SimSession(SimDaemon daemon, SimPostgres server) implements ServerSession, SlotSession {
    private static final Duration LIMIT = Duration.ofSeconds(2);
    private static final SlotState.Settings SETTINGS =
            new SlotState.Settings(1L << 30, SimPostgres.KEPT * RECORD_BYTES, Long.MAX_VALUE);

    private <T> T ask(Supplier<T> query) throws SessionException {
        if (!daemon.blockUntil(
                LIMIT.toMillis(),
                () -> daemon.host.reaches(server.host) && !server.isSuspended())) {
            throw SessionException.late(LIMIT);
        }
        if (!server.answers()) {
            daemon.spend(1, 3);
            throw error("57P03", "the server does not accept connections");
        }
        T result = query.get();
        daemon.spend(1, 3);
        return result;
    }

    private void execute(Runnable statement) throws SessionException {
        executeIf(() -> true, statement);
    }

    /// @param hasRole whether the server has the role that the statement needs
    private void executeIf(BooleanSupplier hasRole, Runnable statement) throws SessionException {
        boolean done =
                ask(() -> {
                    boolean possible = hasRole.getAsBoolean();
                    if (possible) {
                        statement.run();
                    }
                    return possible;
                });
        if (!done) {
            throw error("55000", "the server has the wrong role");
        }
    }

    private static SessionException error(String state, String text) {
        return Internals.create(SessionException.class, "ofServer", state, "", text);
    }

    @Override
    public int backend() {
        return server.id;
    }

    @Override
    public Report report() throws SessionException {
        return ask(server::answer);
    }

    @Override
    public Report freshReport() throws SessionException {
        return report();
    }

    @Override
    public String lastReload() {
        return Integer.toString(server.reloads);
    }

    @Override
    public Optional<Confirmations> confirmations() throws SessionException {
        return ask(() ->
                server.standby ? Optional.empty() : Optional.of(server.synchronous.observe()));
    }

    @Override
    public WalHistory history(long timeline) throws SessionException {
        return ask(server::history);
    }

    @Override
    public String setting(String name) throws SessionException {
        return ask(() ->
                switch (name) {
                    case "archive_mode" -> daemon.world.plan.archive() ? "on" : "off";
                    case "recovery_target_timeline" -> "latest";
                    default -> throw new IllegalArgumentException(name + " is not simulated");
                });
    }

    @Override
    public Instant clock() throws SessionException {
        return ask(() -> Instant.ofEpochMilli(daemon.world.now()));
    }

    @Override
    public boolean isPrimary() throws SessionException {
        return ask(server::isPrimary);
    }

    @Override
    public boolean hasReplayed(long lsn) throws SessionException {
        return ask(() ->
                server.replayed * RECORD_BYTES >= lsn
                        && (server.replayed >= server.position() || server.waitsForWal()));
    }

    @Override
    public boolean delaysReplay() throws SessionException {
        return ask(() -> false);
    }

    @Override
    public boolean hasWalReceiver() throws SessionException {
        return ask(server::streams);
    }

    @Override
    public boolean awaitsUpstream() throws SessionException {
        return ask(() -> false);
    }

    @Override
    public void setUpstream(Upstream upstream) throws SessionException {
        execute(() -> server.configureSource(Plan.sourceOf(upstream), !upstream.slot().isEmpty()));
    }

    @Override
    public void terminateQueries() throws SessionException {
        execute(() -> server.blockedUntil = 0);
    }

    @Override
    public void resumeReplay() throws SessionException {
        executeIf(() -> server.standby, server::resumeReplay);
    }

    @Override
    public void promote() throws SessionException {
        executeIf(() -> server.standby, server::promote);
    }

    /// The model has no WAL summarizer and no slot synchronization.
    @Override
    public void unblockPromotion() {}

    @Override
    public void checkpoint() throws SessionException {
        daemon.spend(10, 300);
        boolean _ =
                daemon.blockUntil(
                        Order.Kind.CHECKPOINT.totalLimit().toMillis(),
                        () -> daemon.world.now() >= server.checkpointsFrom);
        execute(server::writeCheckpoint);
    }

    @Override
    public void switchWal(boolean always) throws SessionException {
        executeIf(server::isPrimary, server::switchWal);
    }

    /// The model has no waiting commit that only new WAL would release.
    @Override
    public void writeIfCommitsWait() throws SessionException {
        execute(() -> {});
    }

    @Override
    public Map<Integer, Long> writeAndListFlushed() throws SessionException {
        return confirmations().stream()
                .flatMap(own -> own.senders().stream())
                .collect(
                        Collectors.toMap(
                                Confirmations.Sender::backend, Confirmations.Sender::flushed));
    }

    @Override
    public TestCommit testCommit() throws SessionException {
        executeIf(server::isPrimary, () -> server.write(1));
        long record = server.end;
        int start = server.starts;
        BooleanSupplier hasEnded =
                () ->
                        server.starts != start
                                || !server.runs()
                                || server.synchronous.acknowledged() >= record;
        if (!daemon.blockUntil(1000, hasEnded)) {
            daemon.blockUntil(Integer.MAX_VALUE, hasEnded);
            return TestCommit.LATE;
        }
        boolean unconfirmed =
                confirmations()
                        .filter(own ->
                                !own.setting().isEmpty()
                                        && own.senders().stream()
                                                .noneMatch(one ->
                                                        one.flushed() >= record * RECORD_BYTES
                                                                && one.flushed() <= own.flushed()))
                        .isPresent();
        return unconfirmed ? TestCommit.UNCONFIRMED : TestCommit.CONFIRMED;
    }

    @Override
    public SlotSession slots() {
        return this;
    }

    @Override
    public SlotState state(Report report, WalDisk disk) throws SessionException {
        return ask(() ->
                new SlotState(
                        report, disk, SETTINGS, Set.of(), Map.of(), daemon.world.plan.size()));
    }

    @Override
    public void create(List<String> names) throws SessionException {
        execute(() -> names.forEach(name -> server.makeSlot(consumerOf(name))));
    }

    @Override
    public void ensureValid(String name) throws SessionException {
        create(List.of(name));
    }

    @Override
    public void drop(String name) throws SessionException {
        execute(() ->
                server.slots
                        .keySet()
                        .removeIf(id -> id == consumerOf(name) && !server.isSlotActive(id)));
    }

    @Override
    public boolean apply(SlotChange change, Report basis) throws SessionException {
        return ask(() -> applyNow(change, basis));
    }

    private boolean applyNow(SlotChange change, Report basis) {
        int consumer = consumerOf(change.slot());
        boolean unused =
                server.slots.containsKey(consumer)
                        && !server.isSlotActive(consumer)
                        && server.standby == basis.is(Report.State.STANDBY);
        if (!unused
                && change.action() != SlotChange.Action.CREATE
                && change.action() != SlotChange.Action.EVICT) {
            return false;
        }
        switch (change.action()) {
            case CREATE -> server.makeSlot(consumer);
            case ADVANCE ->
                    server.slots.merge(
                            consumer,
                            Math.min(server.replayed, change.lsn() / RECORD_BYTES),
                            Math::max);
            case RECREATE -> server.slots.put(consumer, server.checkpoint);
            case DROP, EVICT -> server.slots.remove(consumer);
        }
        return true;
    }

    private static int consumerOf(String slot) {
        return Integer.parseInt(slot.substring(slot.indexOf('_') + 1));
    }

    @Override
    public void close() {}
}
