package org.pgwatchdog.bridge.engine;

import java.time.Duration;

/// Time limits and other limits of the engine.
public final class EngineLimits {
    /// Pause before a refused request to the cluster is repeated.
    public static final Duration RETRY = Duration.ofSeconds(1);

    /// Number of refusals after which the pause is [#RETRY_SLOW].
    public static final int RETRIES_FAST = 10;

    public static final Duration RETRY_SLOW = Duration.ofSeconds(5);

    /// Time after which an unanswered request is repeated; the core answers within 8 s.
    public static final Duration ANSWER_PATIENCE = Duration.ofSeconds(12);

    /// Time after which a request is repeated that was accepted, but not carried out.
    public static final Duration DONE_PATIENCE = Duration.ofSeconds(30);

    /// Time after which a probe without a result counts as failed.
    public static final Duration PROBE_PATIENCE = Duration.ofSeconds(15);

    /// Age from which evidence against a backend is renewed before anybody is asked to give it up. No probe takes longer.
    public static final Duration EVIDENCE_MAX = PROBE_PATIENCE;

    /// Time after which a probe that renews evidence counts as failed. Short, because a failover may wait for it; a healthy
    /// server answers within a fraction.
    public static final Duration PROBE_AGAIN_PATIENCE = Duration.ofSeconds(2);

    /// How long an attachment by the local pgpool alone may wait until the backend follows the primary, or until an operator's
    /// order shows.
    public static final Duration ATTACH_PATIENCE = Duration.ofSeconds(10);

    /// A silent host is reported every second or two. After this time without a report it answers again.
    static final Duration SILENCE_REPEATED = Duration.ofSeconds(8);

    /// Time after which a standby on a silent host is voted on. About what Pgpool-II's health check takes for it with the
    /// settings of its own example.
    public static final Duration SILENT_HOST_PATIENCE = Duration.ofMinutes(1);

    /// Interval between two probes of a quarantined backend.
    public static final Duration QUARANTINE_PROBE = Duration.ofSeconds(1);

    /// After no backend answered: time from the return of the first one to the vote on those that are still silent. The
    /// other backends of a restarted host need no failover. At least [#PROBE_PATIENCE], or an old probe would decide.
    public static final Duration AFTER_BLACKOUT = Duration.ofSeconds(15);

    /// After no backend answered: how long the local pgpool keeps the others attached when the first one is back. Some
    /// probes and a health check that was under way.
    public static final Duration OTHERS_RETURN = Duration.ofSeconds(3);

    /// Longest time that a hook of the local pgpool waits for votes. After that pgpool searches for the primary by
    /// itself.
    public static final Duration VOTE_VISIT = Duration.ofSeconds(3);

    /// Longest time that any caller waits, be it a hook of the local pgpool or an operator.
    public static final Duration VISIT_MAX = Duration.ofSeconds(100);

    /// Longest time that callers wait without a leader. Pgpool accepts no new clients while its hook waits: with
    /// `wd_lifecheck_method = 'query'` the node would be declared dead, and would then have no leader until the hook
    /// ends. Shorter than the life check's patience (30 s by default), longer than an election.
    public static final Duration LEADERLESS_VISIT = Duration.ofSeconds(20);

    /// Number of failed status queries in a row after which the pool counts as unreachable.
    public static final int FAILED_LOOKS_MAX = 3;

    /// Time for the pool to tell who detached a living backend, and for its hook to name the new primary.
    public static final Duration HOOK_PATIENCE = Duration.ofSeconds(3);

    /// Time for the pool to answer a request to attach or detach, and again to show the change; then it is asked once more.
    /// Short, because requesting it twice does no harm; together with [#CHANGE_RETRY] below [#FOLLOW_PATIENCE].
    public static final Duration CHANGE_PATIENCE = Duration.ofSeconds(4);

    /// Time for an accepted promotion to show in the pool before it is requested again: pgpool may be searching for a
    /// primary meanwhile.
    public static final Duration PROMOTE_PATIENCE = Duration.ofSeconds(20);

    /// Time for a pool that detached its primary to find the new one by itself. After that this node corrects the pool.
    public static final Duration OWN_SEARCH = Duration.ofSeconds(5);

    /// Time that a pool gets to find its primary before its connections to detached backends are reset: it may hang there.
    /// One that is free finds it within a second.
    public static final Duration STUCK_POOL = Duration.ofSeconds(2);

    /// Time after which they are reset once more.
    public static final Duration STUCK_POOL_AGAIN = Duration.ofSeconds(5);

    /// Interval at which the worker process of a pool without its primary is woken, for [#STUCK_POOL] at most.
    static final Duration WAKE_WORKER = Duration.ofMillis(200);

    /// Time after which a process of the pool that hangs there may be ended. Longer than its `connect_timeout`, which is
    /// 10 s by default.
    public static final Duration STUCK_PROCESS = Duration.ofSeconds(15);

    /// Pause before a refused change of the pool is tried again.
    public static final Duration CHANGE_RETRY = Duration.ofSeconds(2);

    /// Longest time that a follow_primary_command waits for the local pgpool to detach the backend. Longer than
    /// [#OWN_SEARCH], after which this node corrects the pool.
    public static final Duration FOLLOW_PATIENCE = Duration.ofSeconds(8);

    /// How long after a failover a new leader still runs follow_primary_command for the standbys that the last one has left.
    static final Duration FOLLOW_MEMORY = Duration.ofMinutes(30);

    /// How often in a row a new primary does not answer before the standbys that wait to follow it are attached again.
    public static final int PRIMARY_SILENCES = 2;

    /// How long a new primary may have served if a standby that has not followed it yet is to replace it. All that was written in
    /// that time is lost then.
    public static final Duration SPARE_MAX = Duration.ofMinutes(1);

    /// Time that a pool may have another primary than the cluster, with nothing else to change, before this node
    /// corrects it: it may be about to find the new one by itself.
    public static final Duration PRIMARY_PATIENCE = Duration.ofSeconds(10);

    /// The same for a pool that still uses another primary, or has found none. It does not search, and its clients cannot write.
    public static final Duration OLD_PRIMARY_PATIENCE = Duration.ofSeconds(2);

    /// Pause before a promotion that does not show in the pool is requested again. Long, because each one detaches the
    /// other backends.
    public static final Duration PROMOTE_RETRY = Duration.ofMinutes(1);

    /// Time during which a requested change of the pool may still take effect, unless it was refused: pgpool's default
    /// `search_primary_node_timeout`.
    public static final Duration OWN_CHANGE_MEMORY = Duration.ofMinutes(5);

    /// Longest time between a failure of the pool's health check and the detachment that follows from it.
    public static final Duration POOL_CHECK_MEMORY = Duration.ofMinutes(1);

    /// Longest pause before a pool that repeatedly detaches a living backend is told to attach it again.
    public static final Duration ALARM_PAUSE_MAX = Duration.ofSeconds(15);

    /// Time without such a detachment after which the pause starts from zero again.
    public static final Duration ALARM_MEMORY = Duration.ofMinutes(1);

    /// Longest time between a change of the pool and the call of its hook, which starts a process.
    public static final Duration HOOK_DELAY = Duration.ofSeconds(10);

    /// How long a switchover waits until the leader's pool has detached the old primary.
    public static final Duration RELEASE_MAX = Duration.ofSeconds(5);

    /// Pause between two questions for the role of a primary that the pool does not use yet ([PrimaryOnlyPlan]).
    static final Duration PRIMARY_ROLE_INTERVAL = Duration.ofMillis(250);

    /// Time during which a server that was found to be the primary may be attached without another question.
    static final Duration PRIMARY_ROLE_MEMORY = Duration.ofSeconds(3);

    /// Time after which a survey of the backends' roles counts as failed.
    public static final Duration SURVEY_PATIENCE = Duration.ofSeconds(15);

    /// Pause after a leader's first search for a missing primary. It grows by this much after each further one.
    public static final Duration PRIMARY_WATCH = Duration.ofSeconds(1);

    /// Longest pause between two searches for a missing primary: each costs a login at each backend.
    public static final Duration PRIMARY_WATCH_SLOWEST = Duration.ofSeconds(5);

    /// Interval at which a leader checks that the primary still is one: another tool may have promoted another backend.
    public static final Duration PRIMARY_CHECK = Duration.ofSeconds(10);

    /// The same if the health check reports changes of a role ([BridgeEvent.BackendRoleChanged]).
    static final Duration PRIMARY_CHECK_MANAGED = Duration.ofMinutes(2);

    /// The same interval while no backend tells its role: each attempt of a user that may not log in leaves a line in
    /// the databases' logs.
    public static final Duration PRIMARY_CHECK_IN_VAIN = Duration.ofMinutes(5);

    /// Interval at which a leader compares the standbys with the primary in the first time after a change of the primary, and
    /// while one of them has to come back.
    public static final Duration STANDBY_CHECK_SOON = Duration.ofSeconds(5);

    /// How long that first time is.
    public static final Duration STANDBY_CHECK_OFTEN = Duration.ofMinutes(1);

    /// The same interval later.
    public static final Duration STANDBY_CHECK = Duration.ofMinutes(1);

    /// Time after which a standby that was promoted, and has not answered since, counts as the primary all the same.
    static final Duration SUCCESSOR_PATIENCE = Duration.ofSeconds(2);

    /// Pause between two surveys during a failover; natives wait 1 s.
    public static final Duration SURVEY_INTERVAL = Duration.ofMillis(150);

    /// Pause before a failover command that failed, and after which nobody is the primary, runs again. Time for a host
    /// that was busy, or a name server that was away.
    public static final Duration COMMAND_AGAIN = Duration.ofSeconds(10);

    /// How often a failover command that fails runs in one failover.
    public static final int COMMAND_RUNS_MAX = 3;

    /// Time that a leader that lost the lead during a failover command, and regained it, waits for the command's effect
    /// before it runs the command again.
    public static final Duration COMMAND_MEMORY_PATIENCE = Duration.ofSeconds(10);

    /// Time after which such a leader forgets that it ran the command.
    public static final Duration COMMAND_MEMORY = Duration.ofMinutes(2);

    /// Time that a leader waits for the effect of an interrupted failover if replication is managed. Unlike a command, such a
    /// failover takes no further step once its node has lost the lead.
    static final Duration MANAGED_PATIENCE = Duration.ofSeconds(2);

    /// Longest search for a primary. `search_primary_node_timeout = 0` natively means no limit; here it means this one.
    public static final Duration SEARCH_MAX = Duration.ofHours(1);

    /// Time after which a leader that got no backend status from the cluster or its pool begins with all backends
    /// attached.
    public static final Duration SEED_PATIENCE = Duration.ofSeconds(10);

    /// The same for a leader that does not wait for its pool. It waits only for the other nodes, which may know the status.
    static final Duration SEED_WITHOUT_POOL = Duration.ofSeconds(2);

    /// Number of operators and hooks of pgpool that may wait at once; more are refused.
    public static final int VISITORS_MAX = 64;

    private EngineLimits() {}
}
