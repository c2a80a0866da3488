package org.pgwatchdog.replication;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.replication.epoch.Terms;
import org.pgwatchdog.replication.order.Request;
import org.pgwatchdog.replication.rules.ClusterView;

/// Keeps a primary from committing alone while the other hosts cannot reach its port. Their health checks are about to
/// start a failover, and a single commit without a standby would make that failover impossible. One thread.
final class BlockedPort {
    static final Duration CONNECT = Duration.ofMillis(500);

    /// Long enough for the kernel to repeat a lost packet.
    static final Duration CONNECT_PATIENTLY = Duration.ofMillis(1200);

    /// How long commits wait for the answer of a node whose backend is detached, and whose host is therefore probably lost.
    private static final Duration ANSWER = Duration.ofMillis(1200);

    /// The same while its backend is attached. That host is probably only busy.
    private static final Duration LATE_ANSWER = Duration.ofSeconds(6);

    private static final Duration POLL = Duration.ofMillis(20);

    /// How long commits wait for the failover. With the settings of `setup`, a health check fails within 16 s.
    private static final Duration PATIENCE = Duration.ofSeconds(40);

    private final ClusterServers databases;
    private final int primary;
    private List<Integer> others = List.of();

    /// The latest answer of each node in this incident. On a busy host a single answer can be late.
    private final Map<Integer, Reply> answers = new TreeMap<>();

    private TimeLimit patience = new TimeLimit(PATIENCE);

    /// When this has expired, the next loss of the standbys is a new incident.
    private TimeLimit incident = new TimeLimit(Duration.ZERO);

    BlockedPort(ClusterServers databases, int primary) {
        this.databases = databases;
        this.primary = primary;
    }

    /// Whether a failover is to be expected, for which the primary should keep its synchronous standbys. Blocks.
    boolean expectsFailover(Supplier<ClusterView> view) {
        others =
                databases.roster().members().voters().stream().filter(id -> id != primary).toList();
        answers.keySet().retainAll(others);
        if (incident.spent()) {
            answers.clear();
            patience = new TimeLimit(PATIENCE);
        }
        incident = new TimeLimit(PATIENCE.dividedBy(4));
        if (patience.spent()
                || (answers.isEmpty() && others.stream().noneMatch(view.get()::isAttached))) {
            return false;
        }
        Map<Integer, CompletableFuture<Reply>> coming =
                databases.postAll(others, id -> new Request.TryPort(id, primary), Terms.NONE);
        TimeLimit usual = new TimeLimit(ANSWER);
        boolean _ =
                Waits.until(
                        LATE_ANSWER,
                        POLL,
                        () -> {
                            coming.values().removeIf(this::isAnswered);
                            return coming.isEmpty()
                                    || (usual.spent()
                                            && (isBlocked()
                                                    || coming.keySet().stream()
                                                            .noneMatch(view.get()::isAttached)));
                        });
        incident = new TimeLimit(PATIENCE.dividedBy(4));
        return isBlocked();
    }

    /// Records the reply if it has arrived.
    private boolean isAnswered(CompletableFuture<Reply> coming) {
        if (!coming.isDone()) {
            return false;
        }
        Reply reply = coming.join();
        if (reply.succeeded()) {
            answers.put(reply.report().backend(), reply);
        }
        return true;
    }

    private boolean isBlocked() {
        return answers.values().stream().filter(reply -> !reply.text().isEmpty()).count() * 2
                > others.size();
    }
}
