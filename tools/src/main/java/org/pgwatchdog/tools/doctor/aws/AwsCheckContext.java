package org.pgwatchdog.tools.doctor.aws;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.tools.doctor.check.CheckLimits;
import org.pgwatchdog.tools.doctor.check.Fact;
import org.pgwatchdog.vip.TimeBudget;
import org.pgwatchdog.vip.aws.AwsCalls;
import org.pgwatchdog.vip.aws.AwsClients;
import org.pgwatchdog.vip.aws.Discovery;
import org.pgwatchdog.vip.aws.Eni;
import org.pgwatchdog.vip.aws.Place;
import org.pgwatchdog.vip.aws.RegionSearch;
import org.pgwatchdog.vip.aws.VpcRanges;
import org.pgwatchdog.vip.aws.api.ApiFault;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.CallTerms;
import org.pgwatchdog.vip.aws.api.FaultKind;
import org.pgwatchdog.vip.aws.api.NetworkInterface;
import org.pgwatchdog.vip.aws.imds.InstanceMetadata;

/// The data that all AWS checks share: the location of this node, the AWS clients, its network interface, and whether
/// AWS answers. Each is determined once, when it is first needed. Thread-safe.
final class AwsCheckContext implements AwsCalls, AutoCloseable {
    /// The pause before a request to AWS is repeated after throttling or an error of AWS.
    private static final Duration ASK_AGAIN_AFTER = Duration.ofMillis(300);

    /// Maximum number of requests that one check makes at the same time.
    static final int REQUESTS_AT_ONCE_MAX = 25;

    /// Why a check is skipped if this node's place is not known.
    static final String NEEDS_PLACE = "needs this node's region and interface, see aws-metadata";

    private final AwsSubject subject;
    private final TimeBudget time;
    private final InstanceMetadata metadata;
    private final Fact<ApiResult<Place>> place;
    private final Fact<Optional<AwsClients>> clients;
    private final Fact<ApiResult<NetworkInterface>> networkInterface;
    private final Fact<Set<String>> nodeAddresses;
    private final CallTimeouts timeouts = new CallTimeouts();
    private volatile boolean connected;
    private volatile Duration firstAnswer = Duration.ZERO;

    AwsCheckContext(AwsSubject subject, TimeBudget time) {
        this.subject = subject;
        this.time = time;
        this.metadata = InstanceMetadata.at(subject.vip().imds());
        var discovery =
                new Discovery(
                        metadata, region(), subject.vip().interfaceId(), subject.vip().device());
        this.place = new Fact<>(() -> discovery.find(share(CheckLimits.METADATA)));
        this.clients = new Fact<>(this::connect);
        this.networkInterface = new Fact<>(this::describe);
        this.nodeAddresses = new Fact<>(this::resolve);
    }

    AwsSubject subject() {
        return subject;
    }

    InstanceMetadata metadata() {
        return metadata;
    }

    /// The way the region is determined.
    RegionSearch region() {
        return subject.access().search(subject.vip().region());
    }

    ApiResult<Place> place() {
        return place.get();
    }

    /// Whether this node's region and interface are known.
    boolean isPlaced() {
        return place().answer().isPresent();
    }

    /// One fact of the metadata; empty if they cannot be read.
    String here(Function<Place, String> fact) {
        return place().fold(fact, _ -> "");
    }

    /// The VPC of this node, from EC2 or else from the metadata.
    String vpc() {
        return networkInterface().fold(NetworkInterface::vpcId, _ -> here(Place::vpcId));
    }

    /// This node's network interface as EC2 describes it. This is the first request to EC2, so its result also shows
    /// whether EC2 is reachable and accepts the credentials.
    ApiResult<NetworkInterface> networkInterface() {
        return networkInterface.get(
                left(),
                () ->
                        ApiResult.failed(
                                ApiFault.local(
                                        FaultKind.TIMED_OUT,
                                        "DescribeNetworkInterfaces",
                                        "",
                                        "no answer within " + time.limit().toMillis() + " ms")));
    }

    /// Why EC2 cannot be asked; empty if it answers, even with refusals.
    Optional<String> blocked() {
        if (!isPlaced()) {
            return Optional.of(NEEDS_PLACE);
        }
        if (!(networkInterface() instanceof ApiResult.Failed<NetworkInterface>(ApiFault fault))) {
            return Optional.empty();
        }
        return switch (fault.kind()) {
            case CREDENTIALS, NO_CREDENTIALS ->
                    Optional.of("needs credentials that AWS accepts, see aws-credentials");
            case CLOCK -> Optional.of("needs a correct clock, see aws-clock");
            case UNREACHABLE, TIMED_OUT -> Optional.of("needs EC2 to answer, see aws-endpoint");
            default -> Optional.empty();
        };
    }

    /// Why the checks of the network interface are impossible; empty if EC2 has described it.
    Optional<String> interfaceUnknown() {
        return blocked()
                .or(() ->
                        networkInterface()
                                .failure()
                                .map(_ -> "needs the network interface, see aws-interface"));
    }

    /// This node's network interface.
    ///
    /// @throws IllegalStateException if [#interfaceUnknown()] is not empty
    NetworkInterface knownInterface() {
        return switch (networkInterface()) {
            case ApiResult.Done<NetworkInterface>(var known) -> known;
            case ApiResult.Failed<NetworkInterface>(var fault) ->
                    throw new IllegalStateException(fault.text());
        };
    }

    /// Whether EC2 answers so slowly that there is not enough time for all requests.
    boolean isSlow() {
        return networkInterface() instanceof ApiResult.Done<NetworkInterface>
                && firstAnswer.compareTo(share(CheckLimits.AWS_SLOW)) > 0;
    }

    /// Whether EC2 answers, and requests have timed out only because too little of the run was left for them.
    boolean lacksTime() {
        return isSlow() || (networkInterface().answer().isPresent() && !timeouts.areConclusive());
    }

    /// The duration of the first request to EC2.
    Duration firstAnswer() {
        return firstAnswer;
    }

    /// The interface through which this host sends its answers. Empty if that is the [#knownInterface()], or a device that is no AWS
    /// network interface.
    Optional<ApiResult<NetworkInterface>> answering() {
        return subject.answers()
                .mac()
                .filter(mac -> !mac.equals(here(Place::mac)))
                .map(mac -> metadata.interfaceId(mac, share(CheckLimits.METADATA)))
                .filter(id -> !id.failedWith(FaultKind.NOT_FOUND))
                .filter(id -> !id.answer().equals(Optional.of(knownInterface().id())))
                .map(found -> found.then(id -> new Eni(id).look(this)));
    }

    /// The AWS clients for this node's region.
    ///
    /// @throws IllegalStateException if the region is unknown
    @Override
    public AwsClients clients() {
        return clients.get()
                .orElseThrow(() -> new IllegalStateException("the region is not known"));
    }

    /// Whether the region is known, so that there are clients.
    boolean hasClients() {
        return clients.get().isPresent();
    }

    /// Sends a request. It is repeated once after a temporary error.
    @Override
    public <T> ApiResult<T> ask(Function<CallTerms, ApiResult<T>> call) {
        return ask(share(CheckLimits.AWS_CALL), call);
    }

    /// Sends the first request to a service, which may take longer.
    AwsCalls first() {
        return new Way(this, CheckLimits.AWS_FIRST_CALL, false);
    }

    /// Sends requests that only ask for the right.
    AwsCalls dryRun() {
        return new Way(this, CheckLimits.AWS_CALL, true);
    }

    /// @param hundredths the share of the run that a request may take
    private record Way(AwsCheckContext scene, int hundredths, boolean dry) implements AwsCalls {
        @Override
        public AwsClients clients() {
            return scene.clients();
        }

        @Override
        public <T> ApiResult<T> ask(Function<CallTerms, ApiResult<T>> call) {
            return scene.ask(
                    scene.share(hundredths), terms -> call.apply(dry ? terms.asDryRun() : terms));
        }
    }

    private <T> ApiResult<T> ask(Duration limit, Function<CallTerms, ApiResult<T>> call) {
        if (left().isZero()) {
            return ApiResult.failed(ApiFault.noTimeLeft());
        }
        ApiResult<T> first = attempt(limit, call);
        if (!(first instanceof ApiResult.Failed<T>(ApiFault fault))
                || !fault.kind().mayPass()
                || fault.is(FaultKind.TIMED_OUT)) {
            return first;
        }
        boolean waited = Waits.sleep(time.atMost(ASK_AGAIN_AFTER));
        return !waited || left().isZero() ? first : attempt(limit, call);
    }

    private <T> ApiResult<T> attempt(Duration limit, Function<CallTerms, ApiResult<T>> call) {
        CallTerms terms = terms(limit);
        ApiResult<T> result = call.apply(terms);
        if (result.failedWith(FaultKind.TIMED_OUT)) {
            timeouts.add(terms.limit(), share(CheckLimits.AWS_CALL));
        }
        return result;
    }

    private CallTerms terms(Duration limit) {
        Duration left = left().compareTo(limit) < 0 ? left() : limit;
        return CallTerms.within(left.isZero() ? Duration.ofNanos(1) : left);
    }

    private Duration share(int hundredths) {
        return CheckLimits.share(time.limit(), hundredths);
    }

    /// The time that is left for requests. A part of the run is reserved to report the last answer.
    private Duration left() {
        Duration left = time.remaining().minus(share(CheckLimits.ANSWER_RESERVE));
        return left.isNegative() ? Duration.ZERO : left;
    }

    /// Why routes to the virtual IP cannot be checked: according to the metadata, the address is inside this node's
    /// VPC, where AWS does not allow such routes. Empty if it is not.
    Optional<String> misplaced() {
        List<String> ranges = place().fold(Place::vpcCidrs, _ -> List.of());
        return subject.vip()
                .address()
                .filter(vip -> !VpcRanges.inside(vip, ranges, "").isEmpty())
                .map(_ -> "needs a virtual IP outside the VPC, see aws-vip-range");
    }

    /// Whether an address belongs to a node of the cluster. Also true if no node's name can be resolved.
    boolean isOfCluster(String address) {
        return nodeAddresses.get().isEmpty() || nodeAddresses.get().contains(address);
    }

    /// Whether a network interface belongs to a node of the cluster. Also true if EC2 does not describe it.
    boolean isOfClusterInterface(String interfaceId) {
        if (networkInterface() instanceof ApiResult.Done<NetworkInterface>(var own)
                && own.id().equals(interfaceId)) {
            return true;
        }
        return new Eni(interfaceId)
                .look(this)
                .fold(other -> other.privateIps().stream().anyMatch(this::isOfCluster), _ -> true);
    }

    @Override
    public void close() {
        if (connected) {
            clients.get().ifPresent(AwsClients::close);
        }
    }

    private Optional<AwsClients> connect() {
        if (!(place() instanceof ApiResult.Done<Place>(var here))) {
            return Optional.empty();
        }
        AwsClients made = subject.access().connect().apply(here.region());
        connected = true;
        return Optional.of(made);
    }

    private ApiResult<NetworkInterface> describe() {
        return place().then(here -> {
            // Before the time is taken, because this loads the SDK.
            var _ = clients();
            long asked = System.nanoTime();
            ApiResult<NetworkInterface> answer = new Eni(here.interfaceId()).look(first());
            firstAnswer = Duration.ofNanos(System.nanoTime() - asked);
            return answer;
        });
    }

    private Set<String> resolve() {
        Set<String> addresses = new TreeSet<>();
        for (String host : subject.nodeHosts()) {
            try {
                Arrays.stream(InetAddress.getAllByName(host))
                        .map(InetAddress::getHostAddress)
                        .forEach(addresses::add);
            } catch (UnknownHostException _) {
                // Another check reports the unresolved name. With an incomplete set, a node of the
                // cluster could be taken for a foreign one.
                return Set.of();
            }
        }
        return addresses;
    }
}
