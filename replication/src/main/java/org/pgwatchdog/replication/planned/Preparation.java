package org.pgwatchdog.replication.planned;

import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.command.scheduling.Scheduler;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.Reply;
import org.pgwatchdog.replication.order.Request;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.rules.Upkeep;
import org.pgwatchdog.replication.step.Polling;

/// Does the slow work before a switchover or a restart of the primary: it waits for the successor, and requests checkpoints until
/// little is left for the shutdown. An instance is used once, and blocks.
///
/// None of its requests changes a role or holds a lock. A failover can therefore take place meanwhile, and nothing remains to be
/// done or undone if the process ends.
public final class Preparation {
    /// The deadline of a command that has none of its own.
    public static final Duration UNHURRIED = Duration.ofDays(1);

    /// A checkpoint that takes at most this long is not repeated.
    private static final Duration SHORT = Duration.ofMillis(500);

    /// After a longer preparation, the hosts are checked again.
    private static final Duration EVIDENCE_AGE = Duration.ofSeconds(10);

    /// How long a standby that has caught up may take to be attached.
    private static final Duration ATTACHMENT = Duration.ofSeconds(20);

    /// A later check that fails is repeated once after this time, because the leader's host may be rebooting too.
    private static final Duration LEADER_CHANGE = Duration.ofSeconds(3);

    private static final Duration PAUSE = Duration.ofMillis(300);

    private final Function<Order, Reply> node;
    private final Consumer<String> progress;
    private final boolean mustProceed;
    private TimeLimit deadline;
    private int primary = -1;
    private int successor = -1;
    private boolean diskFull;
    private String told = "";

    /// Why a command cannot be executed.
    public static final class Failure extends Exception {
        private static final long serialVersionUID = 1L;

        private final transient Trouble trouble;

        Failure(Trouble trouble) {
            super(trouble.toString());
            this.trouble = trouble;
        }

        public Trouble trouble() {
            return trouble;
        }
    }

    /// @param node executes a request on any node
    /// @param progress receives a line that says what the command is waiting for
    /// @param deadline after this time, it neither waits for a standby nor repeats a checkpoint
    /// @param mustProceed whether the primary stops in any case, so that a successor that lags is better than none
    public Preparation(
            Function<Order, Reply> node,
            Consumer<String> progress,
            Duration deadline,
            boolean mustProceed) {
        this.node = node;
        this.progress = progress;
        this.deadline = new TimeLimit(deadline);
        this.mustProceed = mustProceed;
    }

    /// Prepares a request.
    ///
    /// @return the request to send now. It is unchanged if there is nothing to prepare, or if the leader has to do that
    public Order prepare(Order request) throws Failure {
        Request typed = Request.of(request);
        if (typed instanceof Request.RestartPrimary restart) {
            primary = restart.primary();
            repeatUntilShort(UNHURRIED, this::checkpoint);
            return new Request.RestartPrimary(primary, true).order();
        }
        return typed instanceof Request.SwitchOver || typed instanceof Request.Leave
                ? prepareSwitchover((Request.Handover) typed).order()
                : request;
    }

    private Request prepareSwitchover(Request.Handover request) throws Failure {
        primary = request.primary();
        Reply first = check(request, request.successor(), true);
        boolean leaves = request.leaves();
        // Only the leader knows whether a server that leaves is still the primary when its turn
        // comes. The refusal of an unfit successor has the code of the finding.
        boolean isLeftToLeader =
                leaves && (mustProceed || first.failure().code() == Trouble.Code.STEP_FAILED);
        if (first.succeeded()
                ? first.lastPrimary() == null
                : isLeftToLeader || UnknownRequest.isCauseOf(first)) {
            return request;
        }
        TimeLimit evidence = new TimeLimit(EVIDENCE_AGE);
        awaitSuccessor(request, first);
        long start = Scheduler.now();
        if (!diskFull && !deadline.spent()) {
            Reply _ = node.apply(Order.of(Order.Kind.SWITCH_WAL, primary));
        }
        checkpoint();
        awaitSuccessor(request, recheck(request, false));
        if (successor >= 0 && !deadline.spent()) {
            // The promotion would compete with these writes. A restartpoint would make it slower,
            // because it renames every WAL segment that has been recycled.
            Reply _ = node.apply(Order.of(Order.Kind.WRITE_BACK, successor));
        }
        if (evidence.spent()) {
            awaitSuccessor(request, recheck(request, true));
        }
        Duration took = Polling.since(start);
        if (isWorthRepeating(UNHURRIED, took) && !deadline.spent()) {
            repeatUntilShort(
                    took,
                    () -> {
                        checkpoint();
                        awaitSuccessor(request, recheck(request, false));
                    });
        }
        return request.preparedFor(leaves ? request.primary() : primary, successor);
    }

    private interface Round {
        void run() throws Failure;
    }

    private void repeatUntilShort(Duration previous, Round round) throws Failure {
        long start = Scheduler.now();
        round.run();
        Duration took = Polling.since(start);
        if (isWorthRepeating(previous, took) && !deadline.spent()) {
            repeatUntilShort(took, round);
        }
    }

    /// Each checkpoint writes what the clients have changed during the previous one. Because each must be a quarter shorter, all
    /// of them together take at most about four times as long as the first.
    static boolean isWorthRepeating(Duration previous, Duration last) {
        return last.compareTo(SHORT) > 0
                && last.compareTo(previous.multipliedBy(3).dividedBy(4)) <= 0;
    }

    /// On a full disk, a checkpoint crashes the server. That does no harm during the shutdown, when the sessions have ended and
    /// the standbys have received their WAL.
    private void checkpoint() throws Failure {
        if (!diskFull) {
            require(node.apply(Order.checkpoint(primary)));
        }
    }

    private void awaitSuccessor(Request.Handover request, Reply first) throws Failure {
        var catchUp = new CatchUp(Scheduler::now);
        for (Reply reply = first; ; reply = recheck(request, false)) {
            require(reply);
            Report current = Objects.requireNonNull(reply.lastPrimary()).report();
            primary = current.backend();
            diskFull = current.trouble().code() == Trouble.Code.DISK_FULL;
            successor = reply.report().backend();
            if (!reply.busy()) {
                return;
            }
            Duration limit =
                    reply.report().lagBehind(current) > Upkeep.LAG_MAX
                            ? LongStep.STALL_LIMIT
                            : ATTACHMENT;
            if (deadline.spent()
                    || !catchUp.continues(reply.report(), current, limit)
                    || !Waits.sleep(PAUSE)) {
                giveUp(reply.text());
                return;
            }
            if (!told.equals(reply.text())) {
                told = reply.text();
                progress.accept("waiting, because " + told);
            }
        }
    }

    private void giveUp(String reason) throws Failure {
        if (!mustProceed) {
            throw new Failure(
                    new Trouble(
                            Trouble.Code.STEP_FAILED,
                            reason + ", and waiting has not helped",
                            "see pgwatchdog status"));
        }
        deadline = new TimeLimit(Duration.ZERO);
    }

    /// Keeps the successor that has been prepared, as long as it is ready.
    private Reply recheck(Request.Handover request, boolean checksHosts) {
        if (successor >= 0 && request.successor() < 0) {
            Reply same = check(request, successor, checksHosts);
            if (same.succeeded() && !same.busy()) {
                return same;
            }
        }
        Reply reply = check(request, request.successor(), checksHosts);
        return reply.succeeded() || !Waits.sleep(LEADER_CHANGE)
                ? reply
                : check(request, request.successor(), checksHosts);
    }

    private Reply check(Request.Handover request, int wanted, boolean checksHosts) {
        boolean hosts = checksHosts && !mustProceed;
        Request check =
                request.leaves()
                        ? new Request.CheckLeave(primary, wanted, hosts)
                        : new Request.CheckSwitchover(primary, wanted, hosts);
        return node.apply(check.order());
    }

    private static void require(Reply reply) throws Failure {
        if (!reply.succeeded()) {
            throw new Failure(reply.failure());
        }
    }
}
