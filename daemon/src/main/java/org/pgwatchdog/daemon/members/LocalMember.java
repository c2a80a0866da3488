package org.pgwatchdog.daemon.members;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.conf.BridgeSettings;
import org.pgwatchdog.bridge.conf.ReplicationSettings;
import org.pgwatchdog.bridge.conf.SynchronousSetting;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.WatchdogConfig;
import org.pgwatchdog.daemon.failover.ReplicationStatus;
import org.pgwatchdog.daemon.loop.CoreAnswers;
import org.pgwatchdog.daemon.peer.PeerRequests;
import org.pgwatchdog.daemon.record.RecordMembers;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.daemon.wiring.RunOptions;
import org.pgwatchdog.daemon.witness.WitnessStore;
import org.pgwatchdog.replication.RecordMember;
import org.pgwatchdog.replication.epoch.ForcedFields;
import org.pgwatchdog.replication.member.MemberChanges;
import org.pgwatchdog.replication.member.MemberNode;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.replication.membership.MembersText;
import org.pgwatchdog.session.ServerAddresses;

/// This node as a member of a cluster that can store its members (docs/development/adr/0015-stored-members.md). Thread-safe.
public final class LocalMember implements MemberNode {
    /// How long a host may take to accept a connection. A start waits this long for a host that is down.
    private static final Duration CONNECT_MAX = Duration.ofMillis(500);

    /// How long a host that has accepted the connection may take to answer.
    private static final Duration ANSWER_MAX = Duration.ofSeconds(3);

    /// How long the witness store may take to answer.
    private static final Duration WITNESS_MAX = Duration.ofSeconds(2);

    /// The requests to the witness store that may hang at the same time; a further one fails at once.
    private static final int WITNESS_REQUESTS_MAX = 4;

    /// No cluster reaches this generation, and the record could not store one that is much later. Its terms are ignored.
    private static final long GENERATION_MAX = 900_000_000;

    private static final String OTHER_CLUSTER = "it belongs to another cluster with the same key";

    private final Node node;
    private final MembersFile file;
    private final MemberFiles files;
    private final SiteWait siteWait;
    private final AtomicInteger openQuestions = new AtomicInteger();
    private volatile Members installed;
    private volatile boolean started;

    /// Applies installed members to the running daemon, which ends if it is not among them.
    public interface Installer {
        void apply(Members members) throws IOException;
    }

    /// What it needs of its daemon.
    ///
    /// @param settings returns the settings in force
    /// @param acceptsWrites whether a primary on this host may accept writes
    /// @param highestTerm returns the highest election term of which this node knows
    /// @param remainingPromise see [MemberNode#remainingPromise]
    public record Node(
            RunOptions options,
            Supplier<WatchdogSettings> settings,
            Supplier<CompletableFuture<ClusterSnapshot>> snapshot,
            PeerRequests peers,
            RecordMembers records,
            BooleanSupplier acceptsWrites,
            Installer installer,
            LongSupplier highestTerm,
            Supplier<Duration> remainingPromise,
            NoticeLog notices) {}

    /// @param installed the content of the [MembersFile]
    public LocalMember(Node node, Members installed) {
        this.node = node;
        this.installed = installed;
        node.records().use(installed);
        this.siteWait = new SiteWait(node.settings().get(), installed);
        this.file = MembersFile.of(node.settings().get());
        this.files =
                new MemberFiles(node.options(), node.settings(), this::installed, node.notices());
    }

    /// Why a cluster with these settings cannot store its members; empty if it can.
    public static Optional<String> obstacle(WatchdogSettings settings) {
        if (!settings.replication().managed()
                || (settings.synchronous() == SynchronousSetting.OFF
                        && !settings.storesMembers())) {
            return Optional.of("manage_replication and replication_synchronous");
        }
        if (settings.auth().key().isEmpty()
                || !settings.bridge().primaryFencing()
                || settings.cluster().lease().isEmpty()
                || settings.peers().protocol() != WatchdogSettings.Protocol.V4
                || settings.lifecheck().method() != WatchdogSettings.LifecheckMethod.HEARTBEAT) {
            return Optional.of("wd_authkey, primary_fencing, leases and heartbeats");
        }
        boolean paired =
                settings.bridge().backends().stream()
                        .filter(BridgeSettings.Backend::isUsed)
                        .allMatch(backend ->
                                MembersText.isValidName(ReplicationSettings.nameOf(backend))
                                        && settings.cluster().nodes().stream()
                                                .anyMatch(one ->
                                                        one.id().value() == backend.id()
                                                                && one.host()
                                                                        .equalsIgnoreCase(
                                                                                backend.host())));
        return paired
                ? Optional.empty()
                : Optional.of("the same host in each backend_hostnameN as in hostnameN");
    }

    Node node() {
        return node;
    }

    /// Asks the other hosts for their members, so that a host that was declared lost learns that before it votes. Blocks, with a limit.
    public void consult(MemberChanges changes) {
        changes.consult();
        boolean _ = Waits.until(ANSWER_MAX, Duration.ofMillis(10), () -> openQuestions.get() == 0);
    }

    /// Call it when the core runs and the control socket answers.
    public void started() {
        started = true;
    }

    /// Updates the files of this host in the background, if that is due.
    public void checkFiles() {
        if (started) {
            files.check();
        }
    }

    Optional<ClusterSnapshot> snapshot() {
        return started ? CoreAnswers.await(node.snapshot().get()) : Optional.empty();
    }

    @Override
    public int id() {
        return node.settings().get().cluster().localId().value();
    }

    @Override
    public Members installed() {
        return installed;
    }

    @Override
    public void install(Members members) throws IOException {
        file.write(members);
        node.records().use(members);
        node.installer().apply(members);
        installed = members;
        node.notices()
                .tell(
                        "MEMBERS_CHANGED",
                        NoticeLevel.INFO,
                        "the members of the cluster are " + describe(members));
        checkFiles();
    }

    /// The former members that a forced change has declared lost. They may not know that.
    public List<String> expelledHosts() {
        return ForcedFields.of(node.records().local().record()).expelledFrom(installed).stream()
                .map(Member::host)
                .distinct()
                .toList();
    }

    /// Lists the hosts, with the stages of those that are joining or leaving.
    public static String describe(Members members) {
        return members.all().stream()
                .map(one ->
                        one.host()
                                + (members.sites().size() > 1 ? " at " + one.site() : "")
                                + (one.is(Member.Stage.ACTIVE)
                                        ? ""
                                        : " (" + ReplicationStatus.word(one.stage()) + ")"))
                .collect(Collectors.joining(", "));
    }

    @Override
    public Members exchange(Member host, Members own) throws IOException {
        WatchdogSettings settings = node.settings().get();
        // Without epochs, some node may be of an earlier release, or a built-in watchdog.
        if (!settings.storesMembers() && !node.records().local().record().epoch().isStored()) {
            throw new IOException("the cluster cannot store its members yet");
        }
        var request =
                new MemberRequest(
                        MemberRequest.Kind.EXCHANGE,
                        own.isStored() ? MembersText.format(own) : "",
                        List.of(id()),
                        "",
                        node.acceptsWrites().getAsBoolean() || seesWorkingCluster(),
                        "",
                        List.of());
        if (isConnected(host.id())) {
            return node.peers()
                    .ask(NodeId.of(host.id()), MemberRequests.TYPE, request)
                    .orThrow()
                    .members();
        }
        MemberReply reply = askAsGuest(host, request);
        if (new OtherClusters(own, id())
                .hasAnswered(reply.members(), reply.hasOtherDatabaseThan(systemId()))) {
            throw new IOException(OTHER_CLUSTER);
        }
        return reply.members();
    }

    @Override
    public Members membersOf(Member host) throws IOException {
        MemberReply reply = askAsGuest(host, MemberRequest.list());
        if (reply.hasOtherDatabaseThan(systemId())) {
            throw new IOException(OTHER_CLUSTER);
        }
        return reply.members();
    }

    /// The system identifier of the cluster's database; empty if the record has none.
    String systemId() {
        return node.records().local().record().base().bound().systemId();
    }

    private MemberReply askAsGuest(Member host, MemberRequest request) throws IOException {
        WatchdogSettings settings = node.settings().get();
        NodeAddress address =
                settings.cluster().nodes().stream()
                        .filter(one -> one.id().value() == host.id())
                        .findFirst()
                        .orElse(settings.cluster().localAddress());
        Socket socket = ServerAddresses.connect(host.host(), address.wdPort(), CONNECT_MAX);
        openQuestions.incrementAndGet();
        try {
            return request.sendOn(socket, settings.auth().authentication(), ANSWER_MAX).orThrow();
        } finally {
            openQuestions.decrementAndGet();
        }
    }

    /// The host of the primary may learn of a forced change from this node, and would then report nothing itself.
    private boolean seesWorkingCluster() {
        return snapshot()
                .filter(now -> now.leader().isPresent() && now.quorum().permitsEscalation())
                .flatMap(now ->
                        now.backends()
                                .flatMap(known -> now.node(known.primaryNodeId()))
                                .filter(host -> host.id().equals(now.local()) || host.reachable()))
                .isPresent();
    }

    List<Integer> connected() {
        return Stream.concat(
                        Stream.of(id()),
                        snapshot().map(PeerRequests::reachableIn).orElse(List.of()).stream()
                                .map(NodeId::value))
                .toList();
    }

    @Override
    public boolean isConnected(int other) {
        return connected().contains(other);
    }

    @Override
    public SortedMap<Integer, RecordMember> acceptors() {
        Predicate<NodeId> mayAsk = RecordMembers.pgwatchdogsIn(snapshot());
        return node.records().byNode(node.settings().get(), mayAsk);
    }

    @Override
    public boolean isOtherNodeLeadingByWitness() {
        try {
            return askWitness(
                    expiry().plus(WITNESS_MAX),
                    store -> store.isRenewedByOtherThan(NodeId.of(id()), expiry()));
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public void retireWitness() throws IOException {
        boolean _ =
                askWitness(
                        WITNESS_MAX,
                        store -> {
                            store.withdraw(NodeId.of(id()));
                            return true;
                        });
    }

    private interface WitnessRequest {
        boolean sendTo(WitnessStore store) throws IOException;
    }

    /// A call to a file server that is down cannot be interrupted, so it needs its own thread. The result is false without a store.
    private boolean askWitness(Duration limit, WitnessRequest request) throws IOException {
        WitnessStore store = node.records().witness().orElse(null);
        if (store == null) {
            return false;
        }
        var reply = new CompletableFuture<Boolean>();
        Runnable exchange =
                () -> {
                    try {
                        reply.complete(request.sendTo(store));
                    } catch (IOException | RuntimeException e) { // The AWS SDK throws the latter.
                        reply.completeExceptionally(new IOException(WitnessStore.why(e), e));
                    }
                };
        if (!Task.tryRun("members-witness", WITNESS_REQUESTS_MAX, exchange)) {
            throw new IOException("earlier requests have not ended");
        }
        try {
            return Waits.answer(reply, limit).orElseThrow(() -> new IOException("no answer"));
        } catch (ExecutionException e) {
            throw new IOException(Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
        }
    }

    @Override
    public boolean leadsIn(long generation) {
        return snapshot()
                .filter(now ->
                        now.leaseRemaining().isPresent()
                                && now.term() > 0
                                && Event.MembersChanged.generationOf(now.term()) == generation)
                .isPresent();
    }

    @Override
    public Duration expiry() {
        WatchdogConfig.Lease lease =
                node.settings().get().cluster().lease().orElseThrow().shortest();
        return lease.deadtime().plus(lease.linger());
    }

    @Override
    public Duration remainingPromise() {
        return node.remainingPromise().get();
    }

    @Override
    public boolean isPaused() {
        return snapshot().filter(ClusterSnapshot::paused).isPresent();
    }

    @Override
    public long latestGenerationOfTerms() {
        long generation = Event.MembersChanged.generationOf(node.highestTerm().getAsLong());
        return generation < GENERATION_MAX ? generation : 0;
    }

    @Override
    public boolean hasVirtualIp(int other) {
        return other == id()
                ? node.settings().get().vip().delegateIp().isPresent()
                : snapshot()
                        .flatMap(now -> now.node(other))
                        .filter(one -> !one.delegateIp().isEmpty())
                        .isPresent();
    }

    public SiteWait siteWait() {
        return siteWait;
    }

    @Override
    public boolean awaitsOtherSite() {
        return siteWait.lasts();
    }

    @Override
    public void confirmSite() {
        siteWait.end();
    }

    @Override
    public boolean keepsConfirmations() {
        return node.settings().get().writtenParameters().contains(SynchronousSetting.COUNT);
    }
}
