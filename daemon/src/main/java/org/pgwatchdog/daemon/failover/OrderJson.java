package org.pgwatchdog.daemon.failover;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonDeserializer;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonSerializer;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Objects;
import org.pgwatchdog.daemon.peer.RequestType;
import org.pgwatchdog.daemon.peer.RequestType.Codec;
import org.pgwatchdog.daemon.peer.RequestType.Tls;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.Reply;
import org.pgwatchdog.replication.epoch.Terms;
import org.pgwatchdog.replication.planned.UnknownRequest;
import org.pgwatchdog.replication.report.Measurements;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;

/// Orders and their replies as JSON, for peers and for the control socket. A member that the reader does not know is ignored.
public final class OrderJson {
    private static final Gson GSON =
            new GsonBuilder()
                    .registerTypeAdapter(Report.State.class, orElse(Report.State.UNKNOWN))
                    .registerTypeAdapter(Report.Activity.class, orElse(Report.Activity.BUSY))
                    .registerTypeAdapter(Trouble.Code.class, orElse(Trouble.Code.STEP_FAILED))
                    .registerTypeAdapter(Details.Flag.class, orElse(Details.Flag.UNKNOWN))
                    .registerTypeAdapter(Measurements.class, omitting(Measurements.NONE))
                    .create();

    /// The request that carries an order. It has no prefix, so it also receives the requests of unknown types. An empty reply
    /// means that the node is not responsible for the order.
    static final RequestType<Request, Reply> REQUEST =
            new RequestType<>(
                    "",
                    new Codec<>(Request::text, Request::parse),
                    new Codec<>(reply -> of(reply).toString(), text -> reply(parse(text))),
                    failure -> of(Reply.failed(-1, failure.causeMessage())).toString(),
                    request -> request.order().kind().totalLimit(),
                    Tls.OPTIONAL);

    /// A command with its conditions, which are a further member of its JSON object.
    record Request(Order order, Terms terms) {
        private static final String TERMS = "terms";

        Request(Order order) {
            this(order, Terms.NONE);
        }

        private String text() {
            JsonObject json = of(order).getAsJsonObject();
            if (!terms.equals(Terms.NONE)) {
                json.add(TERMS, GSON.toJsonTree(terms));
            }
            return json.toString();
        }

        private static Request parse(String text) {
            JsonElement json = OrderJson.parse(text);
            Order order = OrderJson.order(json);
            JsonElement terms = json.getAsJsonObject().get(TERMS);
            return new Request(order, terms == null ? Terms.NONE : read(terms, Terms.class));
        }
    }

    private OrderJson() {}

    /// Whether this reply comes from an earlier release, which lacks the kind of the order.
    static boolean isNotUnderstood(Reply reply) {
        return UnknownRequest.isCauseOf(reply);
    }

    /// A later release may have more values.
    private static <E extends Enum<E>> JsonDeserializer<E> orElse(E unknown) {
        return (json, _, _) ->
                EnumSet.allOf(unknown.getDeclaringClass()).stream()
                        .filter(one -> one.name().equals(json.getAsString()))
                        .findFirst()
                        .orElse(unknown);
    }

    /// Leaves out a member that has the value which a reader assumes anyway.
    private static <T> JsonSerializer<T> omitting(T absent) {
        Gson plain = new Gson();
        return (value, _, _) -> value.equals(absent) ? JsonNull.INSTANCE : plain.toJsonTree(value);
    }

    public static JsonElement of(Order order) {
        return GSON.toJsonTree(order);
    }

    public static JsonElement of(Reply reply) {
        return GSON.toJsonTree(reply);
    }

    /// Reads an order.
    ///
    /// @throws IllegalArgumentException if it is none
    public static Order order(JsonElement json) {
        return read(json, Order.class);
    }

    /// Reads a reply.
    ///
    /// @throws IllegalArgumentException if it is none
    public static Reply reply(JsonElement json) {
        return read(json, Reply.class);
    }

    /// The format of a message between nodes that is written by [#text].
    public static <T extends Record> Codec<T> codec(Class<T> type) {
        return new Codec<>(OrderJson::text, text -> read(parse(text), type));
    }

    private static JsonElement parse(String text) {
        try {
            return JsonParser.parseString(text);
        } catch (JsonParseException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /// Writes another message that contains values of the module `replication`.
    public static String text(Record message) {
        return GSON.toJson(message);
    }

    /// Reads a message of this type.
    ///
    /// @throws IllegalArgumentException if it is none
    public static <T> T read(JsonElement json, Class<T> type) {
        try {
            return Objects.requireNonNull(GSON.fromJson(json, type));
        } catch (RuntimeException wrong) { // Gson wraps what a record's constructor throws.
            throw new IllegalArgumentException(
                    UnknownRequest.TEXT + type.getSimpleName().toLowerCase(Locale.ROOT), wrong);
        }
    }
}
