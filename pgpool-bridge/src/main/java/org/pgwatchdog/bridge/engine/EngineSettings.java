package org.pgwatchdog.bridge.engine;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/// The settings that the engine needs.
///
/// @param backends index = backend id
/// @param primaryReplica whether there is a primary: streaming or logical replication (native `SL_MODE`)
/// @param streaming streaming replication: standbys follow a new primary (native `STREAM`)
/// @param hooks which commands the operator has set
/// @param searchPrimary `search_primary_node_timeout`; zero = [EngineLimits#SEARCH_MAX]
/// @param voteAgain how long after a vote without majority the vote is repeated
/// @param autoFailback `auto_failback`
/// @param autoFailbackInterval `auto_failback_interval`
/// @param canApply whether there is a way to change the local pgpool (a PCP user)
/// @param poolReplicates whether pgpool itself writes to all backends (native `REPLICATION`), so that one that it has left
///     out for a moment has missed writes
/// @param fenced whether a primary that is replaced is kept from accepting writes (`primary_fencing`), so that its failover
///     harms nobody if it lives
public record EngineSettings(
        List<Backend> backends,
        boolean primaryReplica,
        boolean streaming,
        Hooks hooks,
        Duration searchPrimary,
        Duration voteAgain,
        boolean autoFailback,
        Duration autoFailbackInterval,
        boolean canApply,
        boolean poolReplicates,
        boolean fenced) {
    public EngineSettings {
        backends = List.copyOf(backends);
    }

    /// The settings of one backend.
    ///
    /// @param used false if no backend is configured with this id
    /// @param failoverAllowed not flagged `DISALLOW_TO_FAILOVER`
    /// @param alwaysPrimary flag `ALWAYS_PRIMARY`
    public record Backend(boolean used, boolean failoverAllowed, boolean alwaysPrimary) {}

    /// Which of the operator's commands are set.
    ///
    /// @param promotes whether `failover_command` may promote a standby. If not, another tool chooses the primary
    public record Hooks(
            boolean failover, boolean failback, boolean followPrimary, boolean promotes) {
        /// A `failover_command` that is set promotes a standby.
        public Hooks(boolean failover, boolean failback, boolean followPrimary) {
            this(failover, failback, followPrimary, failover);
        }

        boolean has(HookCall.Kind kind) {
            return switch (kind) {
                case FAILOVER -> failover;
                case FAILBACK -> failback;
                case FOLLOW_PRIMARY -> followPrimary;
            };
        }
    }

    /// These settings with at least this many backends and without gaps, so that a former member can still be detached.
    EngineSettings withBackends(int count) {
        List<Backend> all =
                IntStream.range(0, Math.max(count, backends.size()))
                        .mapToObj(id ->
                                isUsed(id) ? backends.get(id) : new Backend(true, true, false))
                        .toList();
        return new EngineSettings(
                all,
                primaryReplica,
                streaming,
                hooks,
                searchPrimary,
                voteAgain,
                autoFailback,
                autoFailbackInterval,
                canApply,
                poolReplicates,
                fenced);
    }

    boolean isUsed(int id) {
        return id >= 0 && id < backends.size() && backends.get(id).used();
    }

    boolean mayFail(int id) {
        return isUsed(id) && backends.get(id).failoverAllowed();
    }

    /// Whether standbys stream from a primary, and no flag says which backend that is.
    boolean primaryMayMove() {
        return streaming && alwaysPrimary() < 0;
    }

    /// The backend flagged `ALWAYS_PRIMARY`, -1 if none is.
    int alwaysPrimary() {
        for (int id = 0; id < backends.size(); id++) {
            if (backends.get(id).used() && backends.get(id).alwaysPrimary()) {
                return id;
            }
        }
        return -1;
    }

    /// Only for programs written against an earlier release: no primary is fenced.
    public EngineSettings(
            List<Backend> backends,
            boolean primaryReplica,
            boolean streaming,
            Hooks hooks,
            Duration searchPrimary,
            Duration voteAgain,
            boolean autoFailback,
            Duration autoFailbackInterval,
            boolean canApply,
            boolean poolReplicates) {
        this(
                backends,
                primaryReplica,
                streaming,
                hooks,
                searchPrimary,
                voteAgain,
                autoFailback,
                autoFailbackInterval,
                canApply,
                poolReplicates,
                false);
    }

    /// Only for programs written against an earlier release: pgpool does not replicate either.
    public EngineSettings(
            List<Backend> backends,
            boolean primaryReplica,
            boolean streaming,
            Hooks hooks,
            Duration searchPrimary,
            Duration voteAgain,
            boolean autoFailback,
            Duration autoFailbackInterval,
            boolean canApply) {
        this(
                backends,
                primaryReplica,
                streaming,
                hooks,
                searchPrimary,
                voteAgain,
                autoFailback,
                autoFailbackInterval,
                canApply,
                false);
    }
}
