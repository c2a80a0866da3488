package org.pgwatchdog.tools.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlClient;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.daemon.failover.OrderJson;
import org.pgwatchdog.daemon.failover.StandaloneReplication;
import org.pgwatchdog.daemon.wiring.UserFiles;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.Reply;
import org.pgwatchdog.replication.order.Request;
import org.pgwatchdog.replication.planned.HostShutdown;
import org.pgwatchdog.replication.planned.Preparation;
import org.pgwatchdog.replication.report.RepairCommand;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.tools.client.LocalDaemon;

/// What the commands of `pgwatchdog database` share: one order, carried out by the daemon or else here, and its exit code.
abstract class DatabaseStep extends DaemonCommand {
    private static final Duration PAUSE = Duration.ofMillis(300);

    /// How long the node that carries out an order may fail to respond.
    private static final Duration SILENCE_MAX = Duration.ofSeconds(30);

    /// The troubles that do not keep a server from streaming or from being the primary.
    private static final Set<Trouble.Code> HARMLESS =
            Set.of(
                    Trouble.Code.NONE,
                    Trouble.Code.UNUSED_SLOT,
                    Trouble.Code.COMMITS_WAIT,
                    Trouble.Code.PENDING_RESTART,
                    Trouble.Code.SETTINGS_DIFFER,
                    Trouble.Code.ARCHIVER_FAILING,
                    Trouble.Code.UNARCHIVED_WAL);

    /// Executes commands: the daemon, or this process.
    private interface Executor {
        Reply carryOut(Order order) throws IOException, BadConfiguration;
    }

    /// Translates the arguments that identify backends into numbers. It is called before the other methods.
    void resolveHosts() throws IOException, BadConfiguration {}

    abstract Order order();

    /// Why there is nothing to do; empty if there is something.
    Optional<String> needless() {
        return Optional.empty();
    }

    @Override
    public final Integer call() throws IOException, BadConfiguration, InterruptedException {
        resolveHosts();
        return run();
    }

    int run() throws IOException, BadConfiguration, InterruptedException {
        if (needless().isPresent()) {
            return print(hosts.label(needless().get()));
        }
        int rebuilt = order().kind().isForLeader() ? -1 : order().backend();
        try (var _ = new LongStepOutput(this::printProgress, rebuilt).watching(daemon.socket())) {
            return execute();
        }
    }

    private int execute() throws IOException, BadConfiguration, InterruptedException {
        Order prepared;
        try (var _ = new Interruption(Interruption.NOTHING_CHANGED)) {
            prepared = prepared();
        } catch (Preparation.Failure e) {
            return print(ControlAnswer.failed(e.trouble().toString()));
        }
        try (var _ = new Interruption(Interruption.CONTINUES)) {
            Optional<Reply> byDaemon = askDaemon(prepared);
            if (byDaemon.isPresent()) {
                return finish(byDaemon.get(), this::ofDaemon);
            }
        }
        PrintWriter out = commandLine().getOut();
        try (var _ = new Interruption("the change may be incomplete; repeat the command");
                StandaloneReplication here =
                        new StandaloneReplication(
                                daemon.settings(),
                                UserFiles.keyFile(),
                                line -> out.format("%s%n", hosts.label(line)).flush())) {
            return finish(here.carryOut(order()), here::carryOut);
        }
    }

    /// The preparation of a switchover runs in this process, so that ending the process cancels the command.
    private Order prepared() throws IOException, BadConfiguration, Preparation.Failure {
        boolean leaves = order().kind() == Order.Kind.LEAVE;
        if (!leaves && order().kind() != Order.Kind.SWITCH_OVER) {
            return order();
        }
        Path socket = daemon.socket();
        boolean shutsDown = leaves && HostShutdown.hasBegun();
        try {
            return new Preparation(
                            request -> send(socket, request),
                            this::printProgress,
                            shutsDown ? HostShutdown.PREPARATION_MAX : Preparation.UNHURRIED,
                            shutsDown)
                    .prepare(order());
        } catch (UncheckedIOException e) {
            if (e.getCause() instanceof ControlClient.UnreachableException) {
                return order(); // Sending it reports why the daemon cannot be reached.
            }
            throw new IOException("nothing was changed: " + e.getMessage(), e);
        }
    }

    /// Sends one request of a longer procedure. A daemon without `manage_replication` replies without a report.
    static Reply send(Path socket, Order order) {
        try {
            ControlAnswer answer =
                    ControlClient.exchange(socket, new ControlRequest.Database(order));
            if (!answer.done()) {
                return Reply.failed(order.backend(), answer.text());
            }
            return answer.data().isJsonNull()
                    ? Reply.done(order.backend(), "")
                    : OrderJson.reply(answer.data());
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    /// Empty if no daemon manages replication here.
    private Optional<Reply> askDaemon(Order order) throws IOException, BadConfiguration {
        try {
            ControlAnswer answer = daemon.ask(new ControlRequest.Database(order));
            return answer.done() && answer.data().isJsonNull()
                    ? Optional.empty()
                    : Optional.of(replyOf(answer));
        } catch (ControlClient.UnreachableException e) {
            LocalDaemon local = new LocalDaemon(daemon.socket());
            // Beside a daemon that this user may not ask, two would act on the same database.
            if (order().kind() == Order.Kind.SWITCH_OVER
                    || order().kind() == Order.Kind.LEAVE
                    || order().kind().isOfMaintenance()
                    || !daemon.hasFiles()
                    || local.stateAfter(e) != LocalDaemon.State.ABSENT) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private Reply ofDaemon(Order order) throws IOException, BadConfiguration {
        return replyOf(ControlClient.exchange(daemon.socket(), new ControlRequest.Database(order)));
    }

    static Reply replyOf(ControlAnswer answer) throws IOException {
        if (!answer.done() || answer.data().isJsonNull()) {
            throw new IOException(answer.text());
        }
        return OrderJson.reply(answer.data());
    }

    static ControlAnswer answerOf(Reply reply) {
        return reply.succeeded()
                ? ControlAnswer.done(reply.text())
                : ControlAnswer.failed(reply.failure().toString());
    }

    private int finish(Reply first, Executor executor)
            throws IOException, BadConfiguration, InterruptedException {
        if (!first.succeeded()
                || order().kind().isForLeader()
                || order().kind().isOfMaintenance()) {
            return print(answerOf(first));
        }
        Reply last = first;
        long heard = System.nanoTime();
        try (ProgressOutput progress = new ProgressOutput(order().backend(), this::printProgress)) {
            while (last.succeeded()
                    ? last.busy()
                    : System.nanoTime() - heard < SILENCE_MAX.toNanos()) {
                Thread.sleep(PAUSE);
                last = look(executor);
                heard = last.succeeded() ? System.nanoTime() : heard;
                progress.show(
                        last.progress(),
                        last.report().details().measurements().steps(),
                        Duration.ofNanos(System.nanoTime()));
            }
        }
        return print(outcome(order(), last));
    }

    /// A repair continues while the local daemon restarts, so this command waits for the daemon's return.
    private Reply look(Executor executor)
            throws IOException, BadConfiguration, InterruptedException {
        TimeLimit silence = new TimeLimit(SILENCE_MAX);
        while (true) {
            try {
                return executor.carryOut(
                        new Request.Look(order().backend(), order().kind().isRebuild()).order());
            } catch (IOException e) {
                if (silence.spent()) {
                    throw e;
                }
                Thread.sleep(PAUSE);
            }
        }
    }

    /// The result of `follow` or `copy`, judged by the last report of the backend.
    static ControlAnswer outcome(Order order, Reply last) {
        String name = "backend " + order.backend();
        Report report = last.report();
        Trouble trouble = last.succeeded() ? report.trouble() : last.failure();
        boolean harmless = HARMLESS.contains(trouble.code());
        if (harmless && report.is(Report.State.PRIMARY)) {
            return ControlAnswer.done(name + " is the primary");
        }
        // A refusal to discard the files matters more than the problem that they still have.
        if (order.kind().isRebuild()
                && (harmless || order.kind() != Order.Kind.COPY)
                && !last.text().isEmpty()) {
            return ControlAnswer.failed(name + ": " + last.text());
        }
        if (harmless && report.receiver().streams()) {
            return ControlAnswer.done(name + " streams from backend " + report.receiver().source());
        }
        return ControlAnswer.failed(
                name
                        + ": "
                        + (trouble.isNone()
                                ? "nothing was done, because no primary answers or the cluster has no quorum; see pgwatchdog status"
                                : (order.kind().isRebuild()
                                                ? RepairCommand.COPY
                                                : RepairCommand.FOLLOW)
                                        .afterFailure(trouble)));
    }
}
