package org.pgwatchdog.simulator.replication;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.replication.membership.Objection;
import org.pgwatchdog.replication.membership.SiteState;

/// Reads the messages that `status` shows on one host, and runs the command that they name. Times are milliseconds.
record AdviceFollower(SimOperator operator) {
    /// The time after which the operator no longer waits for a command.
    private static final long PATIENCE = 90_000;

    private static final Pattern PROMOTE =
            Pattern.compile("pgwatchdog database promote --force(?: --to ([0-9]|BACKEND))?");
    private static final Pattern SWITCHOVER =
            Pattern.compile("pgwatchdog site switchover ([a-z]+)");
    private static final Pattern OTHER_SITE = Pattern.compile("To continue at site ([a-z]+)");
    private static final Pattern OTHER_HOST =
            Pattern.compile("force-quorum on the host of backend ([0-9])");
    private static final Pattern OVERRIDE = Pattern.compile("--override ([a-z-]+)");

    private SimDaemon daemon() {
        return operator.daemon();
    }

    /// Follows the advice about the sites, or else that about the servers, and waits for the result.
    ///
    /// @return whether a command has succeeded
    boolean follow() {
        Optional<String> host = find(OTHER_HOST, vacancy());
        if (host.isPresent()
                && continueAt(daemon().world.hosts.get(Integer.parseInt(host.get())).site)) {
            return true;
        }
        if (!daemon().isAlive()) {
            return false;
        }
        return aboutSites()
                .or(this::aboutServers)
                .map(this::await)
                .map(this::followRefusal)
                .filter(String::isEmpty)
                .isPresent();
    }

    private String vacancy() {
        return daemon().world.cluster.leads(daemon())
                ? daemon().process.compute(daemon()::vacancy)
                : "";
    }

    /// `promote --force` can itself demand the choice of a server.
    private String followRefusal(String failure) {
        return failure.contains("promote --force --to BACKEND") && daemon().isAlive()
                ? await(operator.forcePromotion(backendFor("BACKEND")))
                : failure;
    }

    private Optional<CompletableFuture<String>> aboutSites() {
        String obstacles =
                daemon()
                        .process
                        .compute(() -> daemon().replication.members().orElseThrow().sites())
                        .stream()
                        .map(SiteState::obstacle)
                        .toList()
                        .toString();
        if ((obstacles + daemon().warning + vacancy()).contains("pgwatchdog site start")) {
            daemon().warning = "";
            return Optional.of(operator.startSite());
        }
        return find(SWITCHOVER, obstacles)
                .filter(daemon().host.site::equals)
                .map(site -> operator.switchTo(site, Set.of()));
    }

    private Optional<CompletableFuture<String>> aboutServers() {
        if (!daemon().host.view().inTouch()) {
            return Optional.empty();
        }
        String remedy = daemon().trouble.remedy();

        Matcher promote = PROMOTE.matcher(remedy + vacancy());
        if (promote.find()) {
            return Optional.of(operator.forcePromotion(backendFor(promote.group(1))));
        }
        return remedy.contains("pgwatchdog database copy")
                ? Optional.of(operator.copy())
                : Optional.empty();
    }

    /// Where the advice leaves the choice to the operator, the most advanced server that could be promoted is chosen.
    private int backendFor(String named) {
        if (!"BACKEND".equals(named)) {
            return named == null ? -1 : Integer.parseInt(named);
        }
        return operator.survivors().stream()
                .filter(id ->
                        !daemon().host.members.isStored()
                                || daemon().host.members.voters().contains(id))
                .map(daemon().world.databases::get)
                .filter(SimPostgres::answers)
                .max(
                        Comparator.<SimPostgres>comparingInt(one -> one.branch.number)
                                .thenComparingLong(one -> one.end))
                .map(one -> one.id)
                .orElse(-1);
    }

    /// Forces the quorum if this host has none, and follows the advice in each refusal.
    ///
    /// @return whether the command has succeeded
    boolean force() {
        Set<Objection> overridden = EnumSet.noneOf(Objection.class);
        while (daemon().isAlive() && !daemon().host.view().inTouch()) {
            String refusal =
                    await(operator.force(operator.survivors(), EnumSet.copyOf(overridden)));
            Optional<String> site = find(OTHER_SITE, refusal);
            if (site.isPresent() && continueAt(site.get())) {
                return true;
            }
            if (!overridden.addAll(Objection.named(find(OVERRIDE, refusal).stream().toList()))) {
                return refusal.isEmpty();
            }
        }
        return false;
    }

    private boolean continueAt(String site) {
        World world = daemon().world;
        List<SimHost> stopped = new ArrayList<>();
        operator.survivors().forEach(id -> stopped.add(world.hosts.get(id)));
        Optional<SimHost> there =
                operator.ids().stream()
                        .map(world.hosts::get)
                        .filter(host -> host.site.equals(site) && host.daemon.isPresent())
                        .findFirst();
        if (there.isEmpty()) {
            return false;
        }
        stopped.forEach(SimHost::killDaemon);
        operator.members().run.pass(5000);
        boolean forced =
                there.get()
                        .daemon
                        .map(other ->
                                new AdviceFollower(new SimOperator(operator.members(), other)))
                        .filter(AdviceFollower::force)
                        .isPresent();
        stopped.forEach(SimHost::startDaemon);
        return forced;
    }

    private String await(CompletableFuture<String> result) {
        long end = daemon().world.now() + PATIENCE;
        operator.members()
                .run
                .passUntil(
                        () -> result.isDone() || !daemon().isAlive() || daemon().world.now() > end);
        return result.getNow("the command has not ended");
    }

    private static Optional<String> find(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).findFirst();
    }
}
