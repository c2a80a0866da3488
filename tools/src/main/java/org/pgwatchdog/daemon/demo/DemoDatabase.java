package org.pgwatchdog.daemon.demo;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// One database in the status of a node.
///
/// @param backend its member of the list `backends`
record DemoDatabase(JsonObject backend) {
    /// Troubles that an installation without `pg_rewind`, or a host that cannot start the server, does not get over.
    private static final Set<String> LASTING =
            Set.of("rewind-refused", "rewind-failed", "start-failed");

    static List<DemoDatabase> allOf(JsonObject status) {
        return status.getAsJsonArray("backends").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .map(DemoDatabase::new)
                .toList();
    }

    int id() {
        return backend.get("id").getAsInt();
    }

    boolean isPrimary() {
        return isAttached() && backend.get("role").getAsString().equals("primary");
    }

    /// Whether it is attached, and streams through the slot that pgwatchdog has made for it.
    boolean isStandby() {
        return isAttached()
                && backend.get("replication") instanceof JsonObject replication
                && replication.get("streaming").getAsBoolean()
                && !replication.get("slot").isJsonNull();
    }

    /// Why it will not be a standby without an operator.
    Optional<String> obstacle() {
        return backend.get("replication") instanceof JsonObject replication
                        && replication.get("trouble") instanceof JsonObject trouble
                        && LASTING.contains(trouble.get("code").getAsString())
                ? Optional.of(trouble.get("cause").getAsString())
                : Optional.empty();
    }

    private boolean isAttached() {
        return Set.of("up", "waiting").contains(backend.get("status").getAsString());
    }
}
