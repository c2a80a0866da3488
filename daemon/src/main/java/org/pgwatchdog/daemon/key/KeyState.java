package org.pgwatchdog.daemon.key;

import com.google.gson.JsonObject;
import org.pgwatchdog.daemon.json.JsonIn;
import org.pgwatchdog.daemon.json.JsonOut;

/// A node's reply to a step that has succeeded. [#toString] reveals no key.
///
/// @param pendingKey the key that an unfinished change leads to; empty if there is none
/// @param password where the password of `replication_user` comes from
/// @param usesCheckRole whether the health checks log in as a role that belongs to a key
record KeyState(String pendingKey, Password password, boolean usesCheckRole) {
    /// The names are part of the protocol.
    enum Password {
        /// `manage_replication` is off, or the node has no password.
        UNUSED,
        DERIVED,
        CHOSEN
    }

    JsonObject toJson() {
        return new JsonOut()
                .put("pendingKey", pendingKey)
                .put("password", password.name())
                .put("usesCheckRole", usesCheckRole)
                .tree();
    }

    /// @throws IllegalArgumentException if a member is missing or wrong
    static KeyState of(JsonIn json) {
        return new KeyState(
                json.text("pendingKey"),
                Password.valueOf(json.text("password")),
                json.flag("usesCheckRole"));
    }

    @Override
    public String toString() {
        return password.toString();
    }
}
