package org.pgwatchdog.vip.aws;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.vip.CallFigure;
import org.pgwatchdog.vip.LeftOvers;
import org.pgwatchdog.vip.OneAtATime;
import org.pgwatchdog.vip.Region;
import org.pgwatchdog.vip.TimeBudget;
import org.pgwatchdog.vip.VipLease;
import org.pgwatchdog.vip.VipOutcome;
import org.pgwatchdog.vip.VirtualIp;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.imds.InstanceMetadata;
import org.pgwatchdog.vip.drift.VipMonitor;
import org.pgwatchdog.vip.known.KnownTargets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The virtual IP that AWS leads to this node (`vip_method = 'aws_…'`, one or several).
///
/// Acquiring first puts the address on this host, so that no packets arrive that nobody accepts. Then it applies all
/// methods at once, each within the time limit and the lease. The address counts as raised if every method leads here
/// at least in part.
///
/// Releasing first removes the address from this host, which is what keeps two leaders apart, and then withdraws this
/// node's own settings at AWS. A release does not fail if AWS is out of reach: the successor takes over what is left
/// there. A release ends the permission to change AWS at once, even while an acquire is still running.
///
/// A daemon calls [#remember], so that an address which already points here does not depend on the API.
///
/// [#prepare] finds out what an acquire needs and opens connections. If it has not run, the acquire does this itself.
public final class AwsVirtualIp implements VirtualIp {
    private static final Logger LOG = LoggerFactory.getLogger(AwsVirtualIp.class);

    private static final Duration AS_LONG_AS_ASKED = Duration.ofDays(1);

    /// The part of `aws_api_timeout` after which an acquire begins to ask what is wrong: its first call has been given up
    /// by then.
    private static final int PATIENCE_PART = 4;

    private final AwsVipSettings settings;
    private final Duration acquireMax;
    private final Optional<VirtualIp> local;
    private final AwsAccess access;
    private final Pace pace;
    private final InstanceMetadata metadata;
    private final Discovery discovery;
    private final OneAtATime turns = new OneAtATime();
    private final Object making = new Object();
    private final CallMeter meter;
    private final Duration patience;
    private final SlowApiPoller looks;
    private volatile Runnable outOfReach = () -> {};
    private volatile @Nullable AwsNode known;
    private volatile WritePermit permit;
    private volatile boolean leadsHere;
    private final BackgroundChanges background = new BackgroundChanges();
    private volatile KnownTargets targets;
    private volatile boolean remembers;
    private volatile boolean mayReturn;

    /// @param local the address on this host; empty if the methods need none
    /// @param connect creates the clients for a region; called once, when they are first needed
    public AwsVirtualIp(
            AwsVipSettings settings,
            Optional<VirtualIp> local,
            Function<String, AwsClients> connect,
            Pace pace) {
        this(settings, local, new AwsAccess(connect), pace);
    }

    /// @param local the address on this host; empty if the methods need none
    /// @param access used once, when AWS is first needed
    public AwsVirtualIp(
            AwsVipSettings settings, Optional<VirtualIp> local, AwsAccess access, Pace pace) {
        this(settings, AS_LONG_AS_ASKED, local, access, pace);
    }

    /// @param acquireMax the longest acquire, even if its limit is longer: whoever gives it up earlier would not learn
    /// what kept it from working
    /// @param local the address on this host; empty if the methods need none
    /// @param access used once, when AWS is first needed
    public AwsVirtualIp(
            AwsVipSettings settings,
            Duration acquireMax,
            Optional<VirtualIp> local,
            AwsAccess access,
            Pace pace) {
        HttpClientDefaults.configure();
        this.settings = settings;
        this.acquireMax = acquireMax;
        this.local = local;
        this.access = access;
        this.pace = pace;
        this.meter = new CallMeter(pace);
        this.targets = new KnownTargets(settings.resources(), System::currentTimeMillis);
        this.patience = settings.apiTimeout().dividedBy(PATIENCE_PART);
        this.looks = new SlowApiPoller(pace, patience);
        this.metadata = InstanceMetadata.at(settings.imds());
        this.discovery =
                new Discovery(
                        metadata,
                        access.search(settings.region()),
                        settings.interfaceId(),
                        settings.device());
        this.permit = WritePermit.of(VipLease.UNLIMITED, pace);
        permit.revoke();
    }

    /// What this object knows about where AWS points.
    @SuppressWarnings("exports")
    public KnownTargets targets() {
        return targets;
    }

    /// Relies on this knowledge from now on, which the caller must exchange with the other nodes. An acquire then succeeds
    /// without the API for the methods that point here, and a release leaves AWS to the successor or to [#withdraw].
    @SuppressWarnings("exports")
    public void remember(KnownTargets shared) {
        targets = shared;
        remembers = true;
    }

    /// Begins to withdraw what still points to this node after a release, and returns at once. Does nothing while the API
    /// fails, because a late request could undo the next acquire.
    public void withdraw() {
        List<String> left =
                settings.methods().stream()
                        .filter(settings::isWithdrawn)
                        .filter(targets::pointsHere)
                        .toList();
        if (!left.isEmpty() && !targets.isApiFailing()) {
            boolean _ =
                    Task.tryRun(
                            "aws-withdrawal",
                            2,
                            () ->
                                    turns.run(
                                            Duration.ZERO,
                                            _ -> startWithdrawal(left),
                                            () -> false));
        }
    }

    private boolean startWithdrawal(List<String> methods) {
        if (leadsHere || permit.getAsBoolean()) {
            return false;
        }
        for (String method : methods) {
            background.start(
                    method,
                    () ->
                            LOG.info(
                                    "withdrawal from AWS: {}",
                                    withdrawn(
                                            List.of(method),
                                            new Deadline(pace, settings.apiTimeout()))));
        }
        return true;
    }

    @Override
    public VipOutcome acquire(Duration limit, VipLease lease) {
        mayReturn = false;
        permit.revoke();
        WritePermit mine = WritePermit.of(lease, pace);
        permit = mine;
        return turns.change(limit, budget -> raise(budget, lease, mine));
    }

    @Override
    public VipOutcome release(Duration limit) {
        permit.revoke();
        return turns.change(limit, this::drop);
    }

    @Override
    public boolean isHeld() {
        return local.map(VirtualIp::isHeld).orElse(leadsHere);
    }

    @Override
    public LeftOvers cleanUp(Duration limit) {
        return local.map(address -> address.cleanUp(limit)).orElse(LeftOvers.NONE);
    }

    @Override
    public boolean enforcesLease() {
        return local.filter(VirtualIp::enforcesLease).isPresent();
    }

    /// Restores only the address on this host, if AWS leads here already. AWS does not change when the address vanishes
    /// from this host, and an unreachable AWS must not cost the address. The monitors check AWS.
    @Override
    public VipOutcome reassert(Duration limit, VipLease lease) {
        if (local.isEmpty() || !leadsHere || !permit.getAsBoolean()) {
            return acquire(limit, lease);
        }
        return turns.change(limit, budget -> local.get().reassert(budget.remaining(), lease));
    }

    @Override
    public void renew(VipLease lease) {
        permit.renew(lease);
        local.ifPresent(address -> address.renew(lease));
    }

    @Override
    public void keepConnections() {
        mayReturn = true;
        local.ifPresent(VirtualIp::keepConnections);
    }

    @Override
    public boolean mayBeLeft() {
        return remembers && local.filter(VirtualIp::mayBeLeft).isPresent();
    }

    @Override
    public void leave(VipLease.Remaining lease) throws IOException {
        local.orElseThrow(() -> new IOException("the address is not on this host")).leave(lease);
    }

    /// Also ends all changes at AWS: a call that is repeated now could take the address back from the next holder.
    @Override
    public void stopAnnouncing() {
        permit.revoke();
        local.ifPresent(VirtualIp::stopAnnouncing);
    }

    @Override
    public List<VipMonitor> monitors() {
        var all = new ArrayList<VipMonitor>();
        local.ifPresent(address -> all.addAll(address.monitors()));
        for (String method : settings.methods()) {
            all.add(
                    new AwsMonitor(
                            method,
                            () -> Optional.ofNullable(known),
                            this::ready,
                            () -> Optional.of(permit).filter(_ -> leadsHere),
                            () -> targets,
                            pace));
        }
        return all;
    }

    @Override
    public List<CallFigure> calls() {
        return meter.figures();
    }

    @Override
    public List<String> prepare(Duration limit) {
        var deadline = new Deadline(pace, limit);
        return switch (ready(deadline)) {
            case ApiResult.Failed<AwsNode>(var fault) -> List.of(AwsProblem.of(fault).text());
            case ApiResult.Done<AwsNode>(var node) ->
                    node.eachPart(part -> part.prepare(node.place(), deadline)).stream()
                            .flatMap(List::stream)
                            .map(AwsProblem::text)
                            .toList();
        };
    }

    @Override
    public Optional<Region> region() {
        return Optional.ofNullable(known)
                .map(node -> new Region(node.place().region(), node.place().regionOrigin()));
    }

    @Override
    public void whenOutOfReach(Runnable listener) {
        outOfReach = listener;
    }

    @Override
    public void close() {
        permit.revoke();
        background.interrupt();
        looks.end();
        synchronized (making) {
            AwsNode node = known;
            known = null;
            if (node != null) {
                node.caller().clients().close();
            }
        }
    }

    private VipOutcome raise(TimeBudget budget, VipLease lease, WritePermit mine) {
        Deadline deadline = new Deadline(pace, budget.remaining()).atMost(acquireMax);
        Optional<VipOutcome> here =
                local.map(address -> address.acquire(budget.remaining(), lease));
        if (here.filter(outcome -> !outcome.succeeded()).isPresent()) {
            return here.get();
        }
        if (remembers && targets.allPointHere()) {
            return ledByAll(here, deadline, mine);
        }
        return switch (ready(deadline)) {
            case ApiResult.Failed<AwsNode>(var fault) -> {
                settings.methods().forEach(targets::failed);
                yield new VipOutcome.Failed(AwsProblem.of(fault).text());
            }
            case ApiResult.Done<AwsNode>(var node) -> {
                try (var _ =
                        new ApiReachabilityCheck(node.caller().clients(), patience, outOfReach)) {
                    yield ledByAll(here, deadline, mine);
                }
            }
        };
    }

    private PartOutcome led(String method, Deadline deadline, WritePermit mine) {
        if (remembers && targets.pointsHere(method)) {
            Duration limit = deadline.remaining();
            Optional<PartOutcome> kept =
                    background.confirm(
                            method, targets, () -> change(method, new Deadline(pace, limit), mine));
            if (kept.isPresent()) {
                return kept.get();
            }
        }
        background.stop(method);
        return change(method, deadline, mine);
    }

    private PartOutcome change(String method, Deadline deadline, WritePermit mine) {
        PartOutcome outcome =
                PartOutcome.after(
                        ready(deadline),
                        node -> {
                            AwsPart part = node.part(method);
                            boolean unchanged = targets.pointsHere(method);
                            if (!unchanged) {
                                part.takenOver();
                            }
                            PartOutcome made =
                                    looks.acquire(
                                            part, node.eyesOf(part), node.place(), deadline, mine);
                            if (unchanged && remembers) {
                                // These were no attempts against a rival.
                                part.changes.forget();
                            }
                            if (made.reached()) {
                                targets.assigned(method, node.place().interfaceId());
                            }
                            return made;
                        });
        if (!outcome.reached() && mine.getAsBoolean()) {
            targets.failed(method);
        }
        return outcome;
    }

    /// Applies all methods at once.
    private VipOutcome ledByAll(Optional<VipOutcome> here, Deadline deadline, WritePermit mine) {
        List<String> methods = settings.methods();
        List<PartOutcome> outcomes =
                Task.each(
                        "aws-part", methods, methods.size(), method -> led(method, deadline, mine));
        var words = new ArrayList<String>();
        here.ifPresent(outcome -> words.add(outcome.detail()));
        for (int i = 0; i < methods.size(); i++) {
            PartOutcome outcome = outcomes.get(i);
            words.add(outcome.reached() ? outcome.text() : methods.get(i) + ": " + outcome.text());
            for (AwsProblem problem : outcome.problems()) {
                LOG.warn("{}: {}", methods.get(i), problem.text());
            }
        }
        leadsHere = outcomes.stream().allMatch(PartOutcome::reached);
        String text = String.join("; ", words);
        return leadsHere ? new VipOutcome.Held(text) : new VipOutcome.Failed(text);
    }

    private VipOutcome drop(TimeBudget budget) {
        leadsHere = false;
        background.interrupt();
        looks.end();
        targets.released();
        Optional<VipOutcome> here = local.map(address -> address.release(budget.remaining()));
        var deadline = new Deadline(pace, budget.remaining());
        String left =
                remembers ? leftForSuccessor(deadline) : withdrawn(settings.methods(), deadline);
        String text = here.map(outcome -> outcome.detail() + "; ").orElse("") + left;
        return here.filter(outcome -> !outcome.succeeded())
                .orElseGet(() -> new VipOutcome.Released(text));
    }

    /// Makes only the deletions that the operator has configured.
    private String leftForSuccessor(Deadline deadline) {
        Optional.ofNullable(known)
                .ifPresent(node -> node.parts().forEach(part -> part.changes.forget()));
        List<String> deleted = settings.methods().stream().filter(settings::isDeleted).toList();
        return deleted.isEmpty() || mayReturn
                ? "the next holder will change the target in AWS"
                : withdrawn(deleted, deadline.atMost(settings.apiTimeout()));
    }

    private String withdrawn(List<String> methods, Deadline deadline) {
        return ready(deadline)
                .fold(
                        node ->
                                String.join(
                                        "; ",
                                        Task.each(
                                                "aws-part",
                                                methods,
                                                methods.size(),
                                                method ->
                                                        released(
                                                                node.part(method),
                                                                node.place(),
                                                                deadline))),
                        fault -> "nothing was released in AWS: " + AwsProblem.of(fault).text());
    }

    private String released(AwsPart part, Place place, Deadline deadline) {
        PartOutcome outcome = part.release(place, deadline);
        if (outcome.reached() && settings.isWithdrawn(part.method())) {
            targets.forget(part.method());
        }
        for (AwsProblem problem : outcome.problems()) {
            LOG.warn(
                    "{}: not released, the next leader will take it over: {}",
                    part.method(),
                    problem.text());
        }
        return outcome.text();
    }

    /// Finds out where this node is, if that is not known. Several threads may do so at once: none waits for another's
    /// reads, and the first to finish connects for all.
    private ApiResult<AwsNode> ready(Deadline deadline) {
        AwsNode node = known;
        return node != null
                ? ApiResult.done(
                        discovery
                                .moved(node.place(), deadline)
                                .map(place -> movedTo(place, node))
                                .orElse(node))
                : discovery.find(deadline).map(this::connected);
    }

    private AwsNode movedTo(Place place, AwsNode before) {
        AwsNode after = before.at(place);
        synchronized (making) {
            if (!before.equals(known)) {
                return after;
            }
            known = after;
            targets.useInterface(place.interfaceId());
        }
        LOG.info(
                "the network interface was replaced: device={} former={} interface={}",
                settings.device(),
                before.place().interfaceId(),
                place.interfaceId());
        return after;
    }

    private AwsNode connected(Place place) {
        synchronized (making) {
            AwsNode first = known;
            if (first != null) {
                return first;
            }
            LOG.info(
                    "this node's location in AWS: region={} from={} zone={} instance={}"
                            + " interface={} vpc={}",
                    place.region(),
                    place.regionOrigin(),
                    place.zone(),
                    place.instanceId(),
                    place.interfaceId(),
                    place.vpcId());
            targets.useInterface(place.interfaceId());
            AwsClients clients = access.connect().apply(place.region());
            var hurried = new Caller(clients, new CallTries(pace, settings.apiTimeout()), meter);
            var patient = new Caller(clients, CallTries.patient(pace), meter);
            var made =
                    new AwsNode(
                            place,
                            hurried,
                            settings.parts(hurried, metadata),
                            settings.parts(patient, metadata));
            known = made;
            return made;
        }
    }
}
