package org.pgwatchdog.wire.pcp;

import java.util.OptionalInt;
import org.pgwatchdog.wire.ProtocolLimits;

/// A request of a client to a PCP server. Node ids here are those of backends, except in [GetWatchdog].
public sealed interface PcpRequest {
    /// `M`: the salt for one login.
    record Salt() implements PcpRequest {}

    /// `R`: the user and the proof of the password, see [PcpAuthentication]. [#toString] does not reveal the proof.
    ///
    /// @param user 1 to [ProtocolLimits#PCP_USER_LENGTH_MAX] characters without NUL
    record Login(String user, String answer) implements PcpRequest {
        public Login {
            if (user.isEmpty()
                    || user.length() > ProtocolLimits.PCP_USER_LENGTH_MAX
                    || user.indexOf('\0') >= 0) {
                throw new IllegalArgumentException(
                        "a PCP user has 1.." + ProtocolLimits.PCP_USER_LENGTH_MAX + " characters");
            }
        }

        @Override
        public String toString() {
            return "Login[user=" + user + ", answer=***]";
        }
    }

    /// `L`: how many backends are configured.
    record CountNodes() implements PcpRequest {}

    /// `I`: one backend, or all if empty. Makes pgpool probe them.
    record GetNodes(OptionalInt id) implements PcpRequest {}

    /// `B`: the configuration. Only the names of the parameters are read: they show the release.
    record ListParameters() implements PcpRequest {}

    /// `P` with pid 0: all processes. Only those with a client are counted.
    record CountClients() implements PcpRequest {}

    /// `H`: the health check's counts for one backend.
    record GetHealthStatistics(int id) implements PcpRequest {}

    /// `W`: one node of the watchdog cluster, or all if empty.
    record GetWatchdog(OptionalInt id) implements PcpRequest {}

    /// `C`.
    record Attach(int id) implements PcpRequest {}

    /// `D`, or `d`: after the sessions have ended.
    record Detach(int id, boolean gracefully) implements PcpRequest {}

    /// `J`, or `j`: after the sessions have ended.
    ///
    /// @param switchover true: `failover_command` makes the node the primary (`s`); false: only pgpool's own record of
    ///     the primary changes (`n`)
    record Promote(int id, boolean switchover, boolean gracefully) implements PcpRequest {}

    /// `O`: online recovery.
    record Recover(int id) implements PcpRequest {}

    /// `T` for one pgpool, `t` for all of the watchdog cluster.
    record Stop(StopMode mode, Scope scope) implements PcpRequest {}

    /// `Z`: read the configuration again.
    record Reload(Scope scope) implements PcpRequest {}

    /// `V`: since 4.6.
    record RotateLog(Scope scope) implements PcpRequest {}

    /// `G`: empty the query cache; since 4.6.
    record InvalidateCache() implements PcpRequest {}

    /// `X`: end of the session, not answered.
    record End() implements PcpRequest {}

    /// A request that exists in pgpool, but not in pgwatchdog's server.
    record NotServed(char type) implements PcpRequest {}

    /// A request whose payload cannot be used.
    record Malformed(char type, String reason) implements PcpRequest {}

    /// A type that does not exist; natives end the session.
    record Unknown(char type) implements PcpRequest {}

    /// How pgpool stops.
    enum StopMode {
        /// Waits until all clients have left.
        SMART('s'),
        /// Ends all sessions.
        FAST('f'),
        /// As fast as [#FAST], but without cleaning up.
        IMMEDIATE('i');

        private final char code;

        StopMode(char code) {
            this.code = code;
        }

        /// The letter by which PCP and the watchdog name this mode.
        public char code() {
            return code;
        }
    }

    /// Where a request takes effect.
    enum Scope {
        /// This pgpool only.
        LOCAL('l'),
        /// All nodes of the watchdog cluster.
        CLUSTER('c');

        private final char code;

        Scope(char code) {
            this.code = code;
        }

        char code() {
            return code;
        }
    }
}
