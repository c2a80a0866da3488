package org.pgwatchdog.wire.payload;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.pgwatchdog.core.message.LeaseStanding;
import org.pgwatchdog.core.message.PauseMark;
import org.pgwatchdog.core.message.PeerAside;
import org.pgwatchdog.core.message.PeerExtension;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.model.HybridTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.VipReach;
import org.pgwatchdog.core.model.VoteRecord;
import org.pgwatchdog.wire.json.JsonException;
import org.pgwatchdog.wire.json.JsonObject;
import org.pgwatchdog.wire.json.JsonReader;
import org.pgwatchdog.wire.json.JsonWriter;

/// The JSON object `PgWatchdog` in node info, beacon and candidacy (docs/development/protocol/peer.md). A value in an unknown form
/// counts as absent, so that the packets of later releases are not refused.
public final class ExtensionPayload {
    static final String OBJECT = "PgWatchdog";
    private static final String TERM = "Term";
    private static final String ASKS = "AsksMs";
    private static final String LINGERS = "Lingers";
    private static final String OVERLAPS = "Overlaps";
    private static final String HAS_VIP = "HasVip";
    private static final String AGE = "AgeMs";
    private static final String EARLIER_PERMITS = "EarlierPermitsMs";
    private static final String CLOCK = "ClockMs";
    private static final String TICK = "ClockTick";
    private static final String VIP_OK = "VipOk";
    private static final String VIP_SINCE = "VipSinceMs";
    private static final String VIP_LATENCY = "VipMs";
    private static final String PGPOOL_UP = "PgpoolUp";
    private static final String PROCESS = "Process";
    private static final String PACKET = "Packet";

    /// The longest valid duration. It keeps the arithmetic from overflowing.
    private static final long MILLIS_MAX = Duration.ofDays(365).toMillis();

    /// The longest valid age: as many seconds as fit into the native `SecondsSinceStartup`. A node may run for longer than
    /// any promise lasts.
    private static final long AGE_MAX = Integer.MAX_VALUE * 1000L;

    private ExtensionPayload() {}

    static void write(
            JsonWriter out, PeerExtension extension, PeerAside aside, Optional<Boolean> pgpoolUp) {
        out.beginObject(OBJECT).field("Level", extension.level()).field(TERM, extension.term());
        extension.successor().ifPresent(node -> out.field("Successor", node.value()));
        extension.lease().ifPresent(lease -> write(out, lease));
        extension.age().ifPresent(age -> out.field(AGE, age.toMillis()));
        extension.databases().ifPresent(said -> PrimaryPayload.write(out, said));
        extension.permit().ifPresent(permit -> PrimaryPayload.write(out, permit));
        extension.earlierPermits().ifPresent(rest -> out.field(EARLIER_PERMITS, rest.toMillis()));
        aside.stamp().ifPresent(time -> write(out, time));
        aside.vip().ifPresent(reach -> write(out, reach));
        aside.place()
                .ifPresent(
                        place -> out.field(PROCESS, place.process()).field(PACKET, place.number()));
        pgpoolUp.ifPresent(up -> out.field(PGPOOL_UP, up));
        out.end();
    }

    private static void write(JsonWriter out, VipReach reach) {
        out.field(VIP_OK, reach.ok())
                .field(VIP_SINCE, Math.min(reach.since().toMillis(), MILLIS_MAX));
        reach.latency()
                .ifPresent(took -> out.field(VIP_LATENCY, Math.min(took.toMillis(), MILLIS_MAX)));
    }

    private static void write(JsonWriter out, HybridTime stamp) {
        out.field(CLOCK, stamp.millis()).field(TICK, stamp.tick());
    }

    /// Writes the send time into a packet that has no other content. Only for pgwatchdog nodes.
    public static void writeStamp(JsonWriter out, HybridTime stamp) {
        out.beginObject(OBJECT);
        write(out, stamp);
        out.end();
    }

    /// Reads the metadata of the packet with this document.
    public static PeerAside readBeside(JsonObject root) {
        return root.optionalObject(OBJECT)
                .map(object -> new PeerAside(stamp(object), reach(object), place(object)))
                .orElse(PeerAside.NONE);
    }

    /// Whether the sender's own pgpool runs; empty if not given.
    public static Optional<Boolean> readPgpoolUp(JsonObject root) {
        return root.optionalObject(OBJECT).flatMap(object -> object.optionalFlag(PGPOOL_UP));
    }

    private static Optional<PeerAside.Place> place(JsonObject object) {
        OptionalLong process = object.optionalLong(PROCESS);
        OptionalLong packet = object.optionalLong(PACKET);
        return process.isPresent() && packet.isPresent()
                ? Optional.of(new PeerAside.Place(process.getAsLong(), packet.getAsLong()))
                : Optional.empty();
    }

    private static Optional<VipReach> reach(JsonObject object) {
        Optional<Boolean> ok = object.optionalFlag(VIP_OK);
        if (ok.isEmpty()) {
            return Optional.empty();
        }
        Optional<Duration> latency = duration(object, VIP_LATENCY, MILLIS_MAX);
        return duration(object, VIP_SINCE, MILLIS_MAX)
                .map(since -> new VipReach(ok.get(), since, latency));
    }

    private static Optional<HybridTime> stamp(JsonObject object) {
        long millis = object.upTo(CLOCK, HybridTime.MILLIS_MAX);
        int tick = millis < 0 ? -1 : object.optionalInteger(TICK).orElse(-1);
        return tick < 0 ? Optional.empty() : Optional.of(new HybridTime(millis, tick));
    }

    private static void write(JsonWriter out, LeaseStanding lease) {
        VoteRecord record = lease.record();
        out.field("Voted", record.term());
        record.votedFor().ifPresent(node -> out.field("VotedFor", node.value()));
        record.promisedTo().ifPresent(node -> out.field("PromisedTo", node.value()));
        out.field("PromiseMs", record.promise().toMillis())
                .field("Claim", lease.claim())
                .field("Elected", lease.elected())
                .field(ASKS, lease.asks().toMillis())
                .field("Released", lease.released())
                .field("PauseStamp", lease.pause().stamp())
                .field("Paused", lease.pause().paused())
                .field("Grants", lease.grants())
                .field("ReadyFor", lease.readyFor());
        writeIfTrue(out, LINGERS, lease.lingers());
        writeIfTrue(out, OVERLAPS, lease.overlaps());
        writeIfTrue(out, HAS_VIP, lease.hasAddress());
    }

    private static void writeIfTrue(JsonWriter out, String key, boolean value) {
        if (value) {
            out.field(key, true);
        }
    }

    static Optional<PeerExtension> read(JsonObject root) {
        return root.optionalObject(OBJECT).flatMap(ExtensionPayload::extension);
    }

    private static Optional<PeerExtension> extension(JsonObject object) {
        int level = object.optionalInteger("Level").orElse(0);
        long term = term(object, TERM);
        if (level < 1 || term < 0) {
            return Optional.empty();
        }
        return Optional.of(
                new PeerExtension(
                        level,
                        term,
                        node(object, "Successor"),
                        lease(object),
                        duration(object, AGE, AGE_MAX),
                        PrimaryPayload.databases(object),
                        PrimaryPayload.permit(object),
                        duration(object, EARLIER_PERMITS, MILLIS_MAX)));
    }

    private static Optional<LeaseStanding> lease(JsonObject object) {
        long voted = term(object, "Voted");
        long claim = term(object, "Claim");
        long released = term(object, "Released");
        long grants = term(object, "Grants");
        long readyFor = term(object, "ReadyFor");
        long stamp = term(object, "PauseStamp");
        long promise = object.upTo("PromiseMs", MILLIS_MAX);
        long asks = object.upTo(ASKS, MILLIS_MAX);
        if (voted < 0 || claim < 0 || released < 0 || grants < 0 || readyFor < 0 || stamp < 0) {
            return Optional.empty();
        }
        if (promise < 0 || asks < 0) {
            return Optional.empty();
        }
        VoteRecord record =
                new VoteRecord(
                        voted,
                        node(object, "VotedFor"),
                        node(object, "PromisedTo"),
                        Duration.ofMillis(promise));
        return Optional.of(
                new LeaseStanding(
                        record,
                        claim,
                        object.optionalFlag("Elected").orElse(false),
                        Duration.ofMillis(asks),
                        released,
                        new PauseMark(stamp, object.optionalFlag("Paused").orElse(false)),
                        grants,
                        readyFor,
                        object.optionalFlag(LINGERS).orElse(false),
                        object.optionalFlag(OVERLAPS).orElse(false),
                        object.optionalFlag(HAS_VIP).orElse(false)));
    }

    /// Writes a candidacy for pgwatchdog voters; native nodes read no payload here.
    public static void writeCandidacy(
            JsonWriter out, PeerMessage.Candidacy candidacy, Optional<HybridTime> stamp) {
        out.beginObject(OBJECT)
                .field(TERM, candidacy.term())
                .field(ASKS, candidacy.lease().toMillis());
        stamp.ifPresent(time -> write(out, time));
        out.end();
    }

    /// Reads a candidacy; empty if it has an unknown form, which a later release may use.
    public static Optional<PeerMessage.Candidacy> readCandidacy(JsonObject root) {
        return root.optionalObject(OBJECT).flatMap(ExtensionPayload::candidacy);
    }

    /// Reads the content of a packet that is empty among native nodes; returns nothing for an empty packet, and for an
    /// unknown form.
    public static Optional<JsonObject> readAside(byte[] payload) {
        if (payload.length == 0) {
            return Optional.empty();
        }
        try {
            return Optional.of(JsonReader.parseObject(payload));
        } catch (JsonException _) {
            return Optional.empty();
        }
    }

    private static Optional<PeerMessage.Candidacy> candidacy(JsonObject object) {
        long term = term(object, TERM);
        long asks = object.upTo(ASKS, MILLIS_MAX);
        return term > 0 && asks >= 0
                ? Optional.of(new PeerMessage.Candidacy(term, Duration.ofMillis(asks)))
                : Optional.empty();
    }

    /// A term; -1 if it is missing or invalid.
    static long term(JsonObject object, String key) {
        return object.upTo(key, VoteRecord.TERM_MAX);
    }

    static Optional<Duration> duration(JsonObject object, String key, long millisMax) {
        long millis = object.upTo(key, millisMax);
        return millis < 0 ? Optional.empty() : Optional.of(Duration.ofMillis(millis));
    }

    static Optional<NodeId> node(JsonObject object, String key) {
        int id = object.optionalInteger(key).orElse(-1);
        return id >= 0 && id <= NodeId.MAX ? Optional.of(NodeId.of(id)) : Optional.empty();
    }
}
