package org.pgwatchdog.simulator.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.engine.BackendRole;
import org.pgwatchdog.bridge.engine.BridgeAction;
import org.pgwatchdog.bridge.engine.BridgeEvent;
import org.pgwatchdog.bridge.engine.Following;

/// Answers the engine's questions about the servers, as `DatabaseDriver`, `RoleSurvey` and `TimelineRelation` do. Times are milliseconds.
final class SimQuestions {
    /// The time limit of a login.
    static final long LIMIT = 3000;

    /// How long a probe waits for a server that is starting.
    private static final long STARTING_MAX = 10_000;

    private final World world;
    private final SimDaemon daemon;

    /// The result of a login.
    enum Login {
        ACCEPTED,
        STARTING,
        REFUSED,
        TIMED_OUT
    }

    SimQuestions(World world, SimDaemon daemon) {
        this.world = world;
        this.daemon = daemon;
    }

    static Login login(SimHost from, SimPostgres database) {
        if (!from.reaches(database.host) || database.isSuspended()) {
            return Login.TIMED_OUT;
        }
        if (database.phase != SimPostgres.Phase.RUNNING) {
            return Login.REFUSED;
        }
        return database.answers() ? Login.ACCEPTED : Login.STARTING;
    }

    static BackendRole roleOf(SimHost from, SimPostgres database) {
        if (login(from, database) != Login.ACCEPTED) {
            return BackendRole.UNKNOWN;
        }
        return database.standby ? BackendRole.STANDBY : BackendRole.PRIMARY;
    }

    BackendRole roleOf(int backend) {
        return roleOf(daemon.host, world.databases.get(backend));
    }

    Login login(int backend) {
        return login(daemon.host, world.databases.get(backend));
    }

    /// Waits until the server answers or refuses, or the time limit has passed.
    void logIn(int backend, Consumer<Login> then) {
        daemon.after(
                world.latency(),
                () ->
                        daemon.await(
                                LIMIT,
                                () -> login(backend) != Login.TIMED_OUT,
                                _ -> then.accept(login(backend))));
    }

    void ask(BridgeAction.Question question, Consumer<BridgeEvent> then) {
        switch (question) {
            case BridgeAction.Probe(var token, var backend) ->
                    probe(
                            backend,
                            alive ->
                                    then.accept(new BridgeEvent.Probed(token, alive, "no answer")));
            case BridgeAction.ProbeOther(var token, var backend) ->
                    probe(
                            backend,
                            alive ->
                                    then.accept(
                                            new BridgeEvent.OtherProbed(
                                                    token,
                                                    alive || login(backend) == Login.STARTING)));
            case BridgeAction.ProbeAgain(var token, var backend) ->
                    probe(backend, alive -> then.accept(new BridgeEvent.ProbedAgain(token, alive)));
            case BridgeAction.Survey(var token, var backends) ->
                    survey(
                            backends,
                            seen ->
                                    then.accept(
                                            new BridgeEvent.Surveyed(
                                                    token,
                                                    seen.stream().map(Sighting::role).toList())));
            case BridgeAction.AskFollowing(var token, var primary, var backends) ->
                    survey(
                            Stream.concat(backends.stream(), Stream.of(primary)).toList(),
                            seen ->
                                    then.accept(
                                            new BridgeEvent.FollowingSeen(
                                                    token,
                                                    seen.stream()
                                                            .map(one ->
                                                                    backends.contains(one.id())
                                                                            ? one.relationTo(
                                                                                    seen.get(
                                                                                            primary))
                                                                            : Following.UNKNOWN)
                                                            .toList())));
            case BridgeAction.FindFollowed(var token, var standbys, var candidates) ->
                    survey(
                            standbys,
                            seen ->
                                    followed(
                                            seen,
                                            candidates,
                                            id ->
                                                    then.accept(
                                                            new BridgeEvent.FollowedFound(
                                                                    token, id))));
            case BridgeAction.FindFurthest _ ->
                    throw new IllegalStateException(
                            "replication chooses the successor: " + question);
        }
    }

    private void probe(int backend, Consumer<Boolean> then) {
        logIn(
                backend,
                first ->
                        daemon.await(
                                first == Login.STARTING ? STARTING_MAX : 0,
                                () -> login(backend) != Login.STARTING,
                                _ -> then.accept(login(backend) == Login.ACCEPTED)));
    }

    /// Each server is seen when it answers, so the first answers may be seconds old when the survey ends.
    ///
    /// @param then gets one sighting for each backend of the cluster
    private void survey(List<Integer> backends, Consumer<List<Sighting>> then) {
        List<Sighting> seen = new ArrayList<>();
        world.databases.forEach(one -> seen.add(new Sighting(one.id, BackendRole.UNKNOWN, 0, -1)));
        int[] open = {backends.size()};
        if (backends.isEmpty()) {
            then.accept(seen);
        }
        for (int id : backends) {
            SimPostgres database = world.databases.get(id);
            logIn(
                    id,
                    _ -> {
                        seen.set(
                                id,
                                new Sighting(
                                        id,
                                        roleOf(daemon.host, database),
                                        database.branch.number,
                                        database.streamsFrom(database.source)
                                                ? database.source
                                                : -1));
                        if (--open[0] == 0) {
                            then.accept(seen);
                        }
                    });
        }
    }

    private void followed(
            List<Sighting> standbys, List<Integer> candidates, Consumer<Integer> then) {
        List<Integer> sources =
                standbys.stream()
                        .filter(one -> one.role() != BackendRole.UNKNOWN)
                        .map(Sighting::source)
                        .distinct()
                        .toList();
        int source = sources.size() == 1 ? sources.getFirst() : -1;
        if (candidates.contains(source)) {
            survey(
                    List.of(source),
                    seen ->
                            then.accept(
                                    seen.get(source).role() == BackendRole.PRIMARY ? source : -1));
        } else {
            then.accept(-1);
        }
    }

    /// @param source the backend from which it streams; negative if none
    private record Sighting(int id, BackendRole role, int timeline, int source) {
        Following relationTo(Sighting primary) {
            boolean answers = primary.role == BackendRole.PRIMARY;
            int order = answers ? Integer.compare(timeline, primary.timeline) : 0;
            if (role == BackendRole.UNKNOWN) {
                return Following.UNKNOWN;
            }
            if (role == BackendRole.STANDBY) {
                return order < 0
                        ? Following.LEFT_BEHIND
                        : answers && order == 0 && source >= 0
                                ? Following.FOLLOWS
                                : Following.STANDBY;
            }
            if (id == primary.id || !answers) {
                return answers ? Following.PRIMARY : Following.LONE_PRIMARY;
            }
            return order == 0
                    ? Following.SECOND_PRIMARY
                    : order > 0 ? Following.LATER_PRIMARY : Following.EARLIER_PRIMARY;
        }
    }
}
