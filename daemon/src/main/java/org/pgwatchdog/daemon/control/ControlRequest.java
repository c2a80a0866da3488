package org.pgwatchdog.daemon.control;

import com.google.gson.JsonParser;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.pgwatchdog.core.message.RecoveryPhase;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.configuration.ServiceCommand;
import org.pgwatchdog.daemon.failover.OrderJson;
import org.pgwatchdog.daemon.json.JsonIn;
import org.pgwatchdog.daemon.json.JsonOut;
import org.pgwatchdog.daemon.members.MemberRequest;
import org.pgwatchdog.replication.ConfigurationChange;
import org.pgwatchdog.replication.Order;

/// A request to the running daemon over the control socket.
public sealed interface ControlRequest {
    /// Returns the status document.
    record Status() implements ControlRequest {}

    /// Returns the hosts of the nodes and backends, without contacting any of them.
    record Hosts() implements ControlRequest {}

    /// Stops the daemon in order.
    record Stop() implements ControlRequest {}

    /// Reloads the configuration.
    record Reload() implements ControlRequest {}

    /// Hands leadership over.
    ///
    /// @param to the wanted successor; empty for the best standby
    record Switchover(OptionalInt to) implements ControlRequest {}

    /// Pauses or resumes automatic elections and moves of the virtual IP.
    record Pause(boolean pause) implements ControlRequest {}

    /// Begins or ends the second stage of online recovery for the whole cluster.
    ///
    /// @param force with `END`: tell the other nodes even if no recovery began on this one
    record Recovery(RecoveryPhase phase, boolean force) implements ControlRequest {}

    /// Returns the event history; with `follow`, also all future events.
    record Events(boolean follow) implements ControlRequest {}

    /// Returns the latest errors about backends of all nodes, as events.
    record BackendErrors() implements ControlRequest {}

    /// Returns the last comparison of the cluster-wide parameters.
    record Parameters() implements ControlRequest {}

    /// Explains why a takeover happened and how long it took, or lists the takeovers that can be explained.
    ///
    /// @param number 1 for the last takeover, 2 for the one before it …
    /// @param list true to get the list
    record Explain(int number, boolean list) implements ControlRequest {
        public Explain {
            if (number < 1) {
                throw new IllegalArgumentException(
                        "takeover "
                                + number
                                + " is out of range: the latest takeover has the number 1");
            }
        }
    }

    /// Explains the latest change of the PostgreSQL primary.
    record ExplainPrimary() implements ControlRequest {}

    /// Checks the node from inside the daemon (`pgwatchdog doctor`).
    ///
    /// @param files the absolute paths of the configuration files to check
    /// @param fix whether to repair problems whose repair is harmless
    /// @param limit the maximum duration
    record Doctor(List<String> files, boolean fix, Duration limit) implements ControlRequest {
        public Doctor {
            files = List.copyOf(files);
        }
    }

    /// Writes the flight recorder to a file.
    record Dump() implements ControlRequest {}

    /// Reports what the local pgpool did.
    record Notify(HookNotice notice) implements ControlRequest {}

    /// Carries out an order about the databases. The answer's data are the reply; none without `manage_replication`.
    record Database(Order order) implements ControlRequest {}

    /// Changes the key of the whole cluster. [#toString] reveals no key.
    ///
    /// @param currentKey proves that the client may read the key
    /// @param newKey empty to have one generated
    /// @param despiteLostHosts whether the operator has overridden the refusal because of hosts that were declared lost
    record ChangeKey(String currentKey, Optional<String> newKey, boolean despiteLostHosts)
            implements ControlRequest {
        @Override
        public String toString() {
            return command();
        }
    }

    /// Changes the configuration of all PostgreSQL servers. [#toString] reveals neither the key nor a value.
    ///
    /// @param key proves that the client may read the cluster's key
    /// @param apply false to only check the change
    record Configure(String key, ConfigurationChange change, boolean apply)
            implements ControlRequest {
        @Override
        public String toString() {
            return command();
        }
    }

    /// Shows or changes the configuration of pgwatchdog and Pgpool-II on all hosts. [#toString] reveals neither the key nor a value.
    ///
    /// @param key proves that the client may read the cluster's key
    record Service(String key, ServiceCommand body) implements ControlRequest {
        @Override
        public String toString() {
            return command();
        }
    }

    /// Lists or changes the members. The answer's data are the reply.
    record Membership(MemberRequest request) implements ControlRequest {}

    /// The value of the JSON key `command`.
    default String command() {
        return switch (this) {
            case Status _ -> "status";
            case Hosts _ -> "hosts";
            case Stop _ -> "stop";
            case Reload _ -> "reload";
            case Switchover _ -> "switchover";
            case Pause(boolean pause) -> pause ? "pause" : "resume";
            case Recovery _ -> "recovery";
            case Events _ -> "events";
            case BackendErrors _ -> "backend-errors";
            case Parameters _ -> "parameters";
            case Explain _ -> "explain";
            case ExplainPrimary _ -> "explain-primary";
            case Doctor _ -> "doctor";
            case Dump _ -> "dump";
            case Notify _ -> "notify";
            case Database _ -> "database";
            case ChangeKey _ -> "change-key";
            case Configure _ -> "configure";
            case Service _ -> "services";
            case Membership _ -> "members";
        };
    }

    /// How long the client waits for the answer.
    default Duration answerTimeout() {
        return switch (this) {
            case Notify _ -> ControlLimits.NOTICE_TIMEOUT.plus(ControlLimits.NOTICE_ALLOWANCE);
            case Recovery _ -> ControlLimits.RECOVERY_TIMEOUT.plus(ControlLimits.NOTICE_ALLOWANCE);
            case Database(Order order) -> order.kind().limit().plus(ControlLimits.ANSWER_TIMEOUT);
            case ChangeKey _ -> ControlLimits.KEY_CHANGE_TIMEOUT;
            case Configure _, Service _ -> ControlLimits.CONFIGURE_TIMEOUT;
            case Membership(MemberRequest request) ->
                    request.kind() == MemberRequest.Kind.FORCE
                            ? Order.Kind.REPLACE_PRIMARY.totalLimit()
                            : ControlLimits.ANSWER_TIMEOUT;
            case Doctor(_, _, Duration limit) -> limit.plus(ControlLimits.DOCTOR_ALLOWANCE);
            case Status _,
                    Hosts _,
                    Stop _,
                    Reload _,
                    Switchover _,
                    Pause _,
                    Events _,
                    BackendErrors _,
                    Parameters _,
                    Explain _,
                    ExplainPrimary _,
                    Dump _ ->
                    ControlLimits.ANSWER_TIMEOUT;
        };
    }

    /// The request as one line of JSON, without the newline.
    default String toJson() {
        JsonOut json = new JsonOut().put("command", command());
        switch (this) {
            case Switchover(OptionalInt to) -> to.ifPresent(id -> json.put("to", id));
            case Recovery(RecoveryPhase phase, boolean force) ->
                    json.put("begin", phase == RecoveryPhase.START).put("force", force);
            case Events(boolean follow) -> json.put("follow", follow);
            case Explain(int number, boolean list) -> json.put("number", number).put("list", list);
            case Doctor(List<String> files, boolean fix, Duration limit) ->
                    json.put("files", files).put("fix", fix).put("limitMs", limit.toMillis());
            case Notify(HookNotice notice) -> notice.addTo(json);
            case Membership(MemberRequest request) ->
                    json.put("request", JsonParser.parseString(OrderJson.text(request)));
            case Service(String key, ServiceCommand body) ->
                    json.put("key", key)
                            .put("request", JsonParser.parseString(OrderJson.text(body)));
            case Database(Order order) -> json.put("order", OrderJson.of(order));
            case ChangeKey(String currentKey, Optional<String> newKey, boolean despiteLostHosts) ->
                    json.put("currentKey", currentKey)
                            .putIfPresent("newKey", newKey)
                            .put("despiteLostHosts", despiteLostHosts);
            case Configure(String key, ConfigurationChange change, boolean apply) ->
                    json.put("key", key)
                            .put("kind", change.kind().name())
                            .put("name", change.name())
                            .put("value", change.value())
                            .put("apply", apply);
            case Status _,
                    Hosts _,
                    Stop _,
                    Reload _,
                    Pause _,
                    BackendErrors _,
                    Parameters _,
                    ExplainPrimary _,
                    Dump _ -> {}
        }
        return json.toString();
    }

    /// Reads one line of JSON.
    ///
    /// @throws IllegalArgumentException with a message about what is wrong
    static ControlRequest parse(String line) {
        JsonIn json = JsonIn.parse(line);
        String command = json.text("command");
        return switch (command) {
            case "status" -> new Status();
            case "hosts" -> new Hosts();
            case "stop" -> new Stop();
            case "reload" -> new Reload();
            case "switchover" -> new Switchover(nodeId(json));
            case "pause" -> new Pause(true);
            case "resume" -> new Pause(false);
            case "recovery" ->
                    new Recovery(
                            json.flag("begin") ? RecoveryPhase.START : RecoveryPhase.END,
                            json.flag("force"));
            case "events" -> new Events(json.flag("follow"));
            case "backend-errors" -> new BackendErrors();
            case "parameters" -> new Parameters();
            case "explain" ->
                    new Explain(json.optional("number", json::whole).orElse(1), json.flag("list"));
            case "explain-primary" -> new ExplainPrimary();
            case "doctor" -> doctor(json);
            case "dump" -> new Dump();
            case "members" ->
                    new Membership(
                            OrderJson.read(json.object("request").members(), MemberRequest.class));
            case "database" -> new Database(OrderJson.order(json.object("order").members()));
            case "change-key" ->
                    new ChangeKey(
                            json.text("currentKey"),
                            json.optional("newKey", json::text),
                            json.flag("despiteLostHosts"));
            case "configure" ->
                    new Configure(
                            json.text("key"),
                            ConfigurationChange.of(
                                    ConfigurationChange.Kind.valueOf(json.text("kind")),
                                    json.text("name"),
                                    json.text("value")),
                            json.flag("apply"));
            case "services" ->
                    new Service(
                            json.text("key"),
                            OrderJson.read(json.object("request").members(), ServiceCommand.class));
            case "notify" -> new Notify(HookNotice.of(json));
            default -> throw new IllegalArgumentException("unknown command \"" + command + "\"");
        };
    }

    private static Doctor doctor(JsonIn json) {
        Duration limit = Duration.ofMillis(json.wholeLong("limitMs"));
        if (limit.isNegative() || limit.compareTo(ControlLimits.DOCTOR_MAX) > 0) {
            throw new IllegalArgumentException(
                    "the time limit of " + limit.toMillis() + " ms for doctor is out of range");
        }
        return new Doctor(json.texts("files"), json.flag("fix"), limit);
    }

    private static OptionalInt nodeId(JsonIn json) {
        if (!json.members().has("to")) {
            return OptionalInt.empty();
        }
        int id = json.whole("to");
        if (id < 0 || id > NodeId.MAX) {
            throw new IllegalArgumentException("node id " + id + " is not within 0.." + NodeId.MAX);
        }
        return OptionalInt.of(id);
    }
}
