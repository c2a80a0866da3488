package org.pgwatchdog.vip.aws;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.vip.aws.AwsProblem.Code;
import org.pgwatchdog.vip.aws.api.ApiFault;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.DnsRecord;
import org.pgwatchdog.vip.aws.api.FaultKind;
import org.pgwatchdog.vip.aws.api.RecordChange;
import org.pgwatchdog.vip.aws.api.RecordChange.Action;
import org.pgwatchdog.vip.aws.api.RecordTraits;
import org.pgwatchdog.vip.aws.api.RecordType;
import org.pgwatchdog.vip.drift.Mended;
import org.pgwatchdog.vip.drift.MonitorId;
import org.pgwatchdog.vip.drift.MonitorKind;
import org.pgwatchdog.vip.drift.Sighting;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sets a DNS record to the address of the leader (`aws_route53`).
///
/// An acquire overwrites the record's address and TTL, and keeps its other properties, such as a health check. An alias
/// is replaced by the address, and named in the log. A record set that is one of several with that name and type, such
/// as weighted ones, is not changed. The record counts as set once Route 53 has accepted it; the acquire waits only a
/// short time until all name servers have it.
///
/// With `aws_route53_compare_and_swap` a change replaces exactly the records that were read, together with a text
/// record that names the node that set them and its term. So a change that was under way when another node took over
/// fails as a whole. A node does not overrule a later term of its own cluster ([LaterTerms]).
///
/// A release leaves the record for the successor to change, unless `aws_route53_delete_on_release` is on: after a
/// deletion resolvers remember that the name does not exist.
final class Route53Part extends AwsPart {
    private static final Logger LOG = LoggerFactory.getLogger(Route53Part.class);

    private static final MonitorId MONITOR = MonitorId.of(MonitorKind.RECORD);

    private final Route53Settings settings;
    private final HostedRecord hosted;
    private final LaterTerms laterTerms = new LaterTerms();
    private @Nullable NameWatch names;

    Route53Part(Route53Settings settings, Caller caller) {
        super(MonitorKind.RECORD, caller);
        this.settings = settings;
        this.hosted = new HostedRecord(settings);
    }

    @Override
    PartOutcome acquire(Place here, Deadline deadline, WritePermit permit) {
        String value = hosted.value(here);
        if (value.isEmpty()) {
            return PartOutcome.failed(noAddress());
        }
        return PartOutcome.after(
                set(value, deadline, permit),
                id ->
                        PartOutcome.done(
                                says(value)
                                        + (inSync(id, deadline)
                                                ? " on all Route 53 name servers"
                                                : ", still propagating")));
    }

    /// Sets the record to this address.
    ///
    /// @return the change's id; empty if nothing had to be changed
    ApiResult<String> set(String value, Deadline deadline, WritePermit permit) {
        return set(record(value), deadline, permit, changes);
    }

    private ApiResult<String> set(
            DnsRecord wanted, Deadline deadline, WritePermit permit, Changes noted) {
        return settings.compareAndSwap()
                ? swap(wanted, deadline, permit, noted)
                : overwrite(wanted, deadline, permit, noted);
    }

    private ApiResult<String> overwrite(
            DnsRecord wanted, Deadline deadline, WritePermit permit, Changes noted) {
        // Overwriting works without a read. If the read fails, only the other properties of the
        // record are lost.
        Deadline look = deadline.atMost(deadline.remaining().dividedBy(3));
        Optional<DnsRecord> now =
                hosted.look(caller.until(look.atMost(AwsLimits.READ_BACK_MAX)), wanted.type())
                        .answer()
                        .orElse(Optional.empty());
        return shared(now)
                .map(ApiResult::<String>failed)
                .orElseGet(() ->
                        change(
                                List.of(new RecordChange(Action.UPSERT, replacing(now, wanted))),
                                deadline,
                                permit,
                                noted));
    }

    /// Why the record cannot be changed: there are several with that name and type.
    private Optional<ApiFault> shared(Optional<DnsRecord> now) {
        return now.flatMap(DnsRecord::traits)
                .filter(RecordTraits::shared)
                .map(traits ->
                        ApiFault.local(
                                FaultKind.CONFLICT,
                                "ChangeResourceRecordSets",
                                settings.record().text(),
                                "other RRSets exist with the same name and type, beside "
                                        + traits.policy()));
    }

    private DnsRecord replacing(Optional<DnsRecord> now, DnsRecord wanted) {
        now.flatMap(DnsRecord::traits)
                .map(RecordTraits::alias)
                .filter(alias -> !alias.isEmpty())
                .ifPresent(alias ->
                        LOG.warn(
                                "{} was an alias of {}, and is set to the address of the leader",
                                settings.record(),
                                alias));
        return now.map(wanted::inPlaceOf).orElse(wanted);
    }

    private ApiResult<String> swap(
            DnsRecord wanted, Deadline deadline, WritePermit permit, Changes noted) {
        ApiResult<String> last = ApiResult.failed(outdated("not attempted"));
        long serial = Math.abs(deadline.pace().nanos() % 1_000_000_000_000L);
        var mine = new OwnerText(permit.term(), settings.owner(), serial);
        for (int round = 0; round < AwsLimits.SWAP_ROUNDS_MAX; round++) {
            ApiResult<Pair> read = read(wanted.type(), deadline);
            if (!(read instanceof ApiResult.Done<Pair>(Pair now))) {
                return read.map(_ -> "");
            }
            Optional<OwnerText> owner = now.owner();
            if (owner.filter(mine::equals).isPresent()) {
                return ApiResult.done("");
            }
            if (owner.filter(other -> mine.term() > 0 && other.term() > mine.term()).isPresent()) {
                if (LaterTerms.neverRestart(mine.term())
                        || !isOfFormerCluster(owner.get(), deadline, permit)) {
                    return ApiResult.failed(outdated(owner.get().text()));
                }
                LOG.warn(
                        "{} was set by another cluster, which is assumed to be no longer"
                                + " running: {}",
                        settings.record(),
                        owner.get().text());
            }
            Optional<ApiFault> shared = shared(now.record());
            if (shared.isPresent()) {
                return ApiResult.failed(shared.get());
            }
            last =
                    change(
                            swapOf(now, replacing(now.record(), wanted), textRecord(mine)),
                            deadline,
                            permit,
                            noted);
            if (!last.failedWith(FaultKind.CONFLICT)) {
                return last;
            }
        }
        return last;
    }

    /// Waits until the other nodes have renewed this node's lease, which they do all the time unless they have a later
    /// leader.
    private boolean isOfFormerCluster(OwnerText owner, Deadline deadline, WritePermit permit) {
        while (laterTerms.mayBeOurs(owner, permit)) {
            if (!permit.getAsBoolean() || !deadline.pause(AwsLimits.PAUSE_MAX)) {
                return false;
            }
        }
        return true;
    }

    private ApiFault outdated(String owner) {
        return ApiFault.local(
                FaultKind.WITHHELD,
                "ChangeResourceRecordSets",
                settings.record().text(),
                "a leader of a later term has set it: "
                        + owner
                        + "; if there is no such leader, this node tries again");
    }

    static List<RecordChange> swapOf(Pair now, DnsRecord wanted, DnsRecord text) {
        var batch = new ArrayList<RecordChange>();
        now.record().ifPresent(old -> batch.add(new RecordChange(Action.DELETE, old)));
        batch.add(new RecordChange(Action.CREATE, wanted));
        now.text().ifPresent(old -> batch.add(new RecordChange(Action.DELETE, old)));
        batch.add(new RecordChange(Action.CREATE, text));
        return batch;
    }

    private ApiResult<String> change(
            List<RecordChange> batch, Deadline deadline, WritePermit permit, Changes noted) {
        AwsCalls aws = caller.changing(MONITOR, noted, deadline, permit);
        return hosted.change(aws, batch, "pgwatchdog term " + permit.term());
    }

    /// @param id empty if nothing had to be changed
    private boolean inSync(String id, Deadline deadline) {
        Deadline end = deadline.atMost(AwsLimits.IN_SYNC_WAIT_MAX);
        return !id.isEmpty() && hosted.awaitSync(caller, id, end, AwsLimits.PAUSE_MAX);
    }

    @Override
    PartOutcome withdraw(Place here, Deadline deadline) {
        if (!settings.deleteOnRelease()) {
            return PartOutcome.done("the record is left for the next leader to change");
        }
        String value = hosted.value(here);
        return PartOutcome.after(
                read(HostedRecord.type(value), deadline), now -> delete(now, value, deadline));
    }

    /// Deletes the record if it has this node's address, and the text record if that names this node.
    private PartOutcome delete(Pair now, String value, Deadline deadline) {
        if (now.record().filter(record -> record.says(value)).isEmpty()) {
            return PartOutcome.done(settings.record() + " no longer points to " + value);
        }
        var batch = new ArrayList<RecordChange>();
        batch.add(new RecordChange(Action.DELETE, now.record().get()));
        now.text()
                .filter(_ ->
                        now.owner()
                                .filter(owner -> owner.owner().equals(settings.owner()))
                                .isPresent())
                .ifPresent(text -> batch.add(new RecordChange(Action.DELETE, text)));
        ApiResult<String> deleted =
                hosted.change(caller.until(deadline), batch, "pgwatchdog released it");
        return deleted.failedWith(FaultKind.CONFLICT)
                ? PartOutcome.done(settings.record() + " was changed by the next leader")
                : PartOutcome.after(
                        deleted, _ -> PartOutcome.done(settings.record() + " is deleted"));
    }

    @Override
    Survey survey(Place here, Deadline deadline, boolean thorough) {
        if (thorough && settings.compareAndSwap()) {
            // Who has set the record: the earlier that is known, the sooner a takeover can judge
            // it.
            var _ = read(settings.type(), deadline);
        }
        return new Survey(
                sightings(here, deadline), thorough ? zoneProblems(here, deadline) : List.of());
    }

    private List<Sighting> sightings(Place here, Deadline deadline) {
        String value = hosted.value(here);
        if (value.isEmpty()) {
            return List.of(new Sighting.Unclear(MONITOR, noAddress().finding()));
        }
        return switch (hosted.look(caller.until(deadline), HostedRecord.type(value))) {
            case ApiResult.Failed<Optional<DnsRecord>>(var fault) ->
                    List.of(Survey.unclear(MONITOR, fault));
            case ApiResult.Done<Optional<DnsRecord>>(var record) -> {
                var sightings = new ArrayList<Sighting>();
                sightings.add(sighting(record, value));
                record.ifPresent(now -> sightings.addAll(names(value).sightings(now.values())));
                yield sightings;
            }
        };
    }

    private Sighting sighting(Optional<DnsRecord> record, String value) {
        if (record.isEmpty()) {
            return new AwsProblem(
                            Code.MISPLACED,
                            "The resource record set in Amazon Route 53 does not exist: "
                                    + settings.record(),
                            "find out what deleted it")
                    .away(MONITOR, "no record", true, "");
        }
        if (record.get().says(value)) {
            return new Sighting.Here(MONITOR, says(value));
        }
        String other = record.get().text();
        return new AwsProblem(
                        Code.CHANGED,
                        "IP address different from the setting is registered in Amazon Route 53: "
                                + says(other),
                        "find out what changed it: another cluster with the same record,"
                                + " or a script")
                .away(MONITOR, other, false, "");
    }

    @Override
    Mended repair(MonitorId what, Place here, Deadline deadline, WritePermit permit) {
        String value = hosted.value(here);
        return mended(says(value), made -> set(record(value), deadline, permit, made));
    }

    private synchronized NameWatch names(String value) {
        NameWatch known = names;
        if (known == null) {
            known = new NameWatch(settings, HostedRecord.type(value) == RecordType.AAAA);
            names = known;
        }
        return known;
    }

    private List<AwsProblem> zoneProblems(Place here, Deadline deadline) {
        return AwsProblem.in(
                hosted.zone(caller.until(deadline)),
                zone ->
                        Stream.of(hosted.outside(zone), hosted.hidden(zone, here.vpcId()))
                                .flatMap(Optional::stream)
                                .toList());
    }

    private static AwsProblem noAddress() {
        return HostedRecord.noValue("set aws_route53_address");
    }

    private String says(String value) {
        return settings.record() + " points to " + value;
    }

    private ApiResult<Pair> read(RecordType type, Deadline deadline) {
        AwsCalls aws = caller.until(deadline);
        return hosted.look(aws, type)
                .then(record ->
                        hosted.look(aws, hosted.ownerName(), RecordType.TXT)
                                .map(text -> noted(new Pair(record, text))));
    }

    private Pair noted(Pair read) {
        read.owner().ifPresent(owner -> laterTerms.note(owner, caller.tries().pace().nanos()));
        return read;
    }

    private DnsRecord record(String value) {
        return new DnsRecord(
                settings.record(), HostedRecord.type(value), settings.ttl(), List.of(value));
    }

    private DnsRecord textRecord(OwnerText owner) {
        return new DnsRecord(
                hosted.ownerName(),
                RecordType.TXT,
                Duration.ofSeconds(Math.max(1, settings.ttl().toSeconds())),
                List.of(owner.text()));
    }

    /// The current record and the text record beside it.
    record Pair(Optional<DnsRecord> record, Optional<DnsRecord> text) {
        Optional<OwnerText> owner() {
            return text.filter(each -> each.values().size() == 1)
                    .flatMap(each -> OwnerText.parse(each.values().getFirst()));
        }
    }
}
