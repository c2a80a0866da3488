package org.pgwatchdog.bridge.pcp;

import java.io.EOFException;
import java.io.IOException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.wire.ProtocolException;
import org.pgwatchdog.wire.pcp.PcpAnswer;
import org.pgwatchdog.wire.pcp.PcpAuthentication;
import org.pgwatchdog.wire.pcp.PcpHealthStatistics;
import org.pgwatchdog.wire.pcp.PcpNode;
import org.pgwatchdog.wire.pcp.PcpReport;
import org.pgwatchdog.wire.pcp.PcpRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A client for queries and commands to one running pgpool, 3.3 to 4.7.
///
/// Each call opens a connection, logs in, sends its requests and closes the connection, because up to 4.4 an open
/// session blocks pgpool's next failover. Calls block their thread, preferably a virtual one, never longer than the
/// time limit. The limit covers everything from reading the password file to the last byte; the connection is handled
/// on a separate thread. Any thread may call, several at a time ([PcpLimits#CALLS_MAX]).
///
/// Interrupting the caller ends the call as [PcpOutcome.Unreachable] and keeps the interrupt flag.
public final class PcpClient {
    private static final Logger LOG = LoggerFactory.getLogger(PcpClient.class);

    private final PcpTarget target;
    private final PcpPassfile passfile;
    private final Duration limit;
    private final Semaphore turns;
    private final AtomicReference<Optional<PcpNode.Layout>> spoken;

    /// Creates a client without opening a connection.
    ///
    /// @param limit how long one call may take, longer than zero
    public PcpClient(PcpTarget target, PcpPassfile passfile, Duration limit) {
        this(
                target,
                passfile,
                limit,
                new Semaphore(PcpLimits.CALLS_MAX, true),
                new AtomicReference<>(Optional.empty()));
    }

    private PcpClient(
            PcpTarget target,
            PcpPassfile passfile,
            Duration limit,
            Semaphore turns,
            AtomicReference<Optional<PcpNode.Layout>> spoken) {
        if (limit.isNegative() || limit.isZero()) {
            throw new IllegalArgumentException("PCP time limit " + limit + " is not positive");
        }
        this.target = target;
        this.passfile = passfile;
        this.limit = limit;
        this.turns = turns;
        this.spoken = spoken;
    }

    /// The same client with another time limit, for long calls: nodes while a backend's host is dead (10 s each),
    /// graceful commands (90 s), a recovery (minutes).
    public PcpClient withLimit(Duration other) {
        return new PcpClient(target, passfile, other, turns, spoken);
    }

    /// The number of configured backends. Fast, because pgpool probes none of them.
    public PcpOutcome<Integer> nodeCount() {
        return call(PcpClient::askForCount);
    }

    /// The form of PCP that this pgpool speaks. Queried once, and again after [#forgetLayout] or a failed call.
    public PcpOutcome<PcpNode.Layout> layout() {
        return spoken.get()
                .<PcpOutcome<PcpNode.Layout>>map(PcpOutcome.Done::new)
                .orElseGet(() -> call(this::learn));
    }

    /// Called after pgpool was restarted, because it may be another release.
    public void forgetLayout() {
        spoken.set(Optional.empty());
    }

    /// Finds out pgpool's release from the names of its parameters, the only way that leaves no error in its log. A
    /// pgpool that does not list them is treated as the newest release.
    private PcpOutcome<PcpNode.Layout> learn(PcpConversation talk) throws IOException {
        Optional<PcpNode.Layout> learned = spoken.get();
        if (learned.isPresent()) {
            return new PcpOutcome.Done<>(learned.get());
        }
        PcpOutcome<PcpNode.Layout> layout =
                ask(
                        talk,
                        new PcpRequest.ListParameters(),
                        PcpAnswer.Parameters.class,
                        configured -> PcpNode.Layout.ofParameters(configured.names()));
        if (layout instanceof PcpOutcome.Done<PcpNode.Layout>(PcpNode.Layout named)
                && named != PcpNode.Layout.V3_3
                && !named.hasLists()) {
            layout = askForNode(talk, 0).map(node -> exactly(named, node, talk));
        }
        if (layout instanceof PcpOutcome.Refused<PcpNode.Layout>) {
            layout = new PcpOutcome.Done<>(PcpNode.Layout.V4_4);
        }
        if (layout instanceof PcpOutcome.Done<PcpNode.Layout>(PcpNode.Layout known)) {
            spoken.set(Optional.of(known));
        }
        return layout;
    }

    /// Tells releases with the same parameters apart by what they say of a node. Only those up to 4.2 are asked: later ones
    /// probe the backends for it.
    private static PcpNode.Layout exactly(
            PcpNode.Layout named, PcpNode node, PcpConversation talk) {
        boolean isLater = named == PcpNode.Layout.V3_5 && node.role() != PcpNode.Role.UNKNOWN;
        PcpNode.Layout generation = isLater ? PcpNode.Layout.V3_7 : named;
        return talk.wasQuarantineReported() ? generation : generation.withoutQuarantine();
    }

    /// All backends in the order of their ids. Pgpool 4.3 and later probes them for this, one after the other, if its
    /// health check or streaming replication check is on; older releases probe nothing.
    public PcpOutcome<List<PcpNode>> nodes() {
        return call(talk ->
                learn(talk) instanceof PcpOutcome.Done<PcpNode.Layout>(PcpNode.Layout layout)
                                && !layout.hasLists()
                        ? forEachNode(talk, id -> askForNode(talk, id))
                        : ask(
                                talk,
                                new PcpRequest.GetNodes(OptionalInt.empty()),
                                PcpAnswer.Nodes.class,
                                PcpAnswer.Nodes::nodes));
    }

    /// One backend; pgpool probes it as in [#nodes].
    public PcpOutcome<PcpNode> node(int id) {
        if (id < 0) {
            return new PcpOutcome.Refused<>("there is no backend " + id, "asked of " + target);
        }
        return call(talk -> askForNode(talk, id));
    }

    private static PcpOutcome<Integer> askForCount(PcpConversation talk) throws IOException {
        return ask(
                talk,
                new PcpRequest.CountNodes(),
                PcpAnswer.NodeCount.class,
                PcpAnswer.NodeCount::count);
    }

    private static PcpOutcome<PcpHealthStatistics> askForStatistics(PcpConversation talk, int id)
            throws IOException {
        return ask(
                talk,
                new PcpRequest.GetHealthStatistics(id),
                PcpAnswer.HealthStatistics.class,
                PcpAnswer.HealthStatistics::statistics);
    }

    private static PcpOutcome<PcpNode> askForNode(PcpConversation talk, int id) throws IOException {
        return ask(
                talk,
                new PcpRequest.GetNodes(OptionalInt.of(id)),
                PcpAnswer.Nodes.class,
                PcpClient::single);
    }

    /// The native watchdog's JSON document about all nodes of its cluster.
    public PcpOutcome<String> watchdogCluster() {
        return call(talk ->
                ask(
                        talk,
                        new PcpRequest.GetWatchdog(OptionalInt.empty()),
                        PcpAnswer.Watchdog.class,
                        PcpAnswer.Watchdog::json));
    }

    /// The health check's statistics for a backend; since 4.2.
    public PcpOutcome<PcpHealthStatistics> healthCheckStatistics(int id) {
        return call(talk -> askForStatistics(talk, id));
    }

    /// The health check's statistics for all backends, in one session; since 4.2. They include each backend's status
    /// and role, and pgpool probes nothing.
    public PcpOutcome<List<PcpHealthStatistics>> allHealthCheckStatistics() {
        return call(talk -> forEachNode(talk, id -> askForStatistics(talk, id)));
    }

    /// A query about one node.
    private interface NodeQuestion<T> {
        PcpOutcome<T> ask(int id) throws IOException;
    }

    /// Queries one node after the other, up to the first that gives no answer.
    private static <T> PcpOutcome<List<T>> forEachNode(
            PcpConversation talk, NodeQuestion<T> question) throws IOException {
        PcpOutcome<Integer> count = askForCount(talk);
        List<T> all = new ArrayList<>();
        int nodes = count instanceof PcpOutcome.Done<Integer>(Integer number) ? number : 0;
        PcpOutcome<List<T>> outcome = count.map(_ -> all);
        for (int id = 0; id < nodes && outcome instanceof PcpOutcome.Done<?>; id++) {
            PcpOutcome<T> one = question.ask(id);
            if (one instanceof PcpOutcome.Done<T>(T value)) {
                all.add(value);
            }
            outcome = one.map(_ -> all);
        }
        return outcome;
    }

    /// The number of pgpool's processes that serve a client now.
    public PcpOutcome<Integer> clientCount() {
        return call(talk ->
                ask(
                        talk,
                        new PcpRequest.CountClients(),
                        PcpAnswer.Clients.class,
                        PcpAnswer.Clients::connected));
    }

    /// Detaches a backend. Refused with "is not valid for failover" if it is detached already.
    ///
    /// @param gracefully wait until all sessions have ended, at most `recovery_timeout`
    public PcpOutcome<PcpAccepted> detach(int id, boolean gracefully) {
        return command(new PcpRequest.Detach(id, gracefully));
    }

    /// Attaches a backend. The id is checked against the node count first: pgpool itself takes ids up to
    /// 127 and runs a failback for the empty slot.
    public PcpOutcome<PcpAccepted> attach(int id) {
        return call(talk -> {
            PcpOutcome<Integer> count = askForCount(talk);
            if (!(count instanceof PcpOutcome.Done<Integer>(Integer nodes))) {
                return count.map(_ -> new PcpAccepted());
            }
            return id >= 0 && id < nodes
                    ? order(talk, new PcpRequest.Attach(id))
                    : new PcpOutcome.Refused<>(
                            "there is no backend " + id + " to attach",
                            "Pgpool-II on " + target + " has " + nodes + " nodes");
        });
    }

    /// Makes a standby the primary.
    ///
    /// @param switchover true: the old primary is detached and `failover_command` promotes; false: only pgpool's own
    /// status changes, which is all that releases up to 4.2 can do
    /// @param gracefully wait until all sessions have ended, at most `recovery_timeout`
    public PcpOutcome<PcpAccepted> promote(int id, boolean switchover, boolean gracefully) {
        return command(new PcpRequest.Promote(id, switchover, gracefully));
    }

    /// Runs an online recovery until its end.
    public PcpOutcome<PcpAccepted> recover(int id) {
        return command(new PcpRequest.Recover(id));
    }

    /// Makes pgpool read its configuration again.
    public PcpOutcome<PcpAccepted> reload(PcpRequest.Scope scope) {
        return command(new PcpRequest.Reload(scope));
    }

    /// Stops pgpool; it answers before it stops.
    public PcpOutcome<PcpAccepted> stop(PcpRequest.StopMode mode, PcpRequest.Scope scope) {
        return command(new PcpRequest.Stop(mode, scope));
    }

    /// Makes pgpool start a new log file; since 4.6, older releases refuse.
    public PcpOutcome<PcpAccepted> rotateLog(PcpRequest.Scope scope) {
        return command(new PcpRequest.RotateLog(scope));
    }

    /// Has pgpool empty its query cache, which it does after the next message of any client. A release before 4.6 is recognized
    /// by its parameters and is not asked, because it would log a fatal error.
    public PcpOutcome<PcpAccepted> invalidateQueryCache() {
        return call(talk -> {
            PcpOutcome<Boolean> isAble =
                    ask(
                            talk,
                            new PcpRequest.ListParameters(),
                            PcpAnswer.Parameters.class,
                            all -> all.names().contains("log_backend_messages"));
            if (!(isAble instanceof PcpOutcome.Done<Boolean>(Boolean able))) {
                return isAble.map(_ -> new PcpAccepted());
            }
            return able
                    ? order(talk, new PcpRequest.InvalidateCache())
                    : new PcpOutcome.Refused<>(
                            "this release cannot empty its query cache by PCP",
                            "that needs Pgpool-II 4.6");
        });
    }

    private PcpOutcome<PcpAccepted> command(PcpRequest request) {
        return call(talk -> order(talk, request));
    }

    private static PcpOutcome<PcpAccepted> order(PcpConversation talk, PcpRequest request)
            throws IOException {
        return ask(talk, request, PcpAnswer.Accepted.class, _ -> new PcpAccepted());
    }

    /// The steps of a call in an open session.
    private interface Steps<T> {
        PcpOutcome<T> run(PcpConversation talk) throws IOException;
    }

    private <T> PcpOutcome<T> call(Steps<T> steps) {
        PcpOutcome<T> outcome = callInTime(steps);
        if (!(outcome instanceof PcpOutcome.Done<T>)) {
            forgetLayout();
        }
        return outcome;
    }

    /// Runs the call on a separate thread and waits for it, but no longer than the limit.
    private <T> PcpOutcome<T> callInTime(Steps<T> steps) {
        PcpConversation talk = new PcpConversation(target);
        var time = new TimeLimit(limit);
        try {
            if (!turns.tryAcquire(limit.toNanos(), TimeUnit.NANOSECONDS)) {
                return new PcpOutcome.TimedOut<>(talk.doing(), limit);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return giveUp(talk);
        }
        Task<PcpOutcome<T>> call =
                Task.start(
                        "pcp-call",
                        () -> {
                            try {
                                return converse(talk, steps);
                            } finally {
                                turns.release();
                            }
                        });
        return call.await(time.remaining()).orElseGet(() -> giveUp(talk));
    }

    private <T> PcpOutcome<T> giveUp(PcpConversation talk) {
        String doing = talk.doing();
        talk.abandon();
        if (Thread.currentThread().isInterrupted()) {
            return new PcpOutcome.Unreachable<>("interrupted while " + doing);
        }
        LOG.debug("abandoned a PCP call target={} doing=\"{}\"", target, doing);
        return new PcpOutcome.TimedOut<>(doing, limit);
    }

    /// The whole call, on its own thread.
    private <T> PcpOutcome<T> converse(PcpConversation talk, Steps<T> steps) {
        try (talk) {
            talk.busyWith("reading the password file " + passfile.file());
            String password;
            try {
                password = passfile.password(target);
            } catch (IOException unusable) {
                return new PcpOutcome.Denied<>(
                        "no password for PCP user \""
                                + target.user()
                                + "\" on "
                                + target
                                + ": "
                                + unusable.getMessage());
            }
            talk.connect();
            if (login(talk, PcpAuthentication.digest(password))
                    instanceof PcpAnswer.Failure(PcpReport report)) {
                return new PcpOutcome.Denied<>(
                        "Pgpool-II on "
                                + target
                                + " rejected the login of PCP user \""
                                + target.user()
                                + "\" ("
                                + report.line()
                                + "); compare the user's line in pcp.conf with the password file "
                                + passfile.file());
            }
            PcpOutcome<T> outcome = steps.run(talk);
            sayGoodbye(talk);
            return outcome;
        } catch (ProtocolException broken) {
            return new PcpOutcome.Broken<>(
                    target
                            + " does not use the PCP protocol (is it Pgpool-II's pcp_port?): "
                            + broken.getMessage());
        } catch (IOException lost) {
            return new PcpOutcome.Unreachable<>(reason(talk, lost));
        }
    }

    private PcpAnswer login(PcpConversation talk, String digest) throws IOException {
        PcpAnswer answer = talk.ask(new PcpRequest.Salt());
        if (answer instanceof PcpAnswer.Salt salt) {
            String proof = PcpAuthentication.answer(digest, target.user(), salt);
            return talk.ask(new PcpRequest.Login(target.user(), proof));
        }
        return answer;
    }

    private static <A extends PcpAnswer, T> PcpOutcome<T> ask(
            PcpConversation talk, PcpRequest request, Class<A> type, Function<A, T> value)
            throws IOException {
        PcpAnswer answer = talk.ask(request);
        return answer instanceof PcpAnswer.Failure(PcpReport report)
                ? new PcpOutcome.Refused<>(report.message(), report.detail().orElse(""))
                : new PcpOutcome.Done<>(value.apply(type.cast(answer)));
    }

    private static PcpNode single(PcpAnswer.Nodes answer) {
        if (answer.nodes().size() != 1) {
            throw new ProtocolException(
                    "PCP answer with " + answer.nodes().size() + " nodes instead of one");
        }
        return answer.nodes().getFirst();
    }

    /// Ends the session. The answer has arrived, so an error makes no difference.
    private void sayGoodbye(PcpConversation talk) {
        try {
            talk.send(new PcpRequest.End());
        } catch (IOException gone) {
            LOG.debug(
                    "the connection was closed before the end of the session target={}",
                    target,
                    gone);
        }
    }

    private String reason(PcpConversation talk, IOException lost) {
        if (lost instanceof UnknownHostException) {
            return "could not resolve the PCP host name \"" + target.host() + "\" of Pgpool-II";
        }
        if (!talk.wasConnected()) {
            return "could not connect to PCP on "
                    + target
                    + " ("
                    + lost.getMessage()
                    + "); is Pgpool-II running, and are pcp_port, pcp_listen_addresses and"
                    + " pcp_socket_dir as expected?";
        }
        return lost instanceof EOFException
                ? target
                        + " closed the connection while "
                        + talk.doing()
                        + "; Pgpool-II may be stopping or restarting"
                : "lost the connection while " + talk.doing() + ": " + lost.getMessage();
    }
}
