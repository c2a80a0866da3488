package org.pgwatchdog.simulator.replication;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.Reply;
import org.pgwatchdog.replication.member.MemberChanges;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.replication.membership.Objection;
import org.pgwatchdog.replication.step.StepFailure;

/// The commands as an operator types them on one host. Each takes the route that `MemberRequests` gives it, and knows only what that host
/// knows. The result is why the command has failed, and is empty if it has succeeded. It never arrives if the daemon is killed.
record SimOperator(MemberRun members, SimDaemon daemon) {
    private static final Pattern ABANDONED_TIMELINE =
            Pattern.compile("backend ([0-9]) would be promoted, but");

    private World world() {
        return daemon.world;
    }

    private JointNode node() {
        return world().cluster.nodeOf(daemon);
    }

    /// The members that this host knows.
    List<Integer> ids() {
        return world().hosts.stream().map(host -> host.id).filter(daemon.host::knowsOf).toList();
    }

    /// The hosts that `status` names for `force-quorum --keep`.
    List<Integer> survivors() {
        return ids().stream()
                .filter(id -> world().hosts.get(id).site.equals(daemon.host.site))
                .filter(id ->
                        id == daemon.host.id
                                || node().core
                                        .state()
                                        .node(id)
                                        .filter(NodeSnapshot::reachable)
                                        .isPresent())
                .toList();
    }

    CompletableFuture<String> force(List<Integer> kept, Set<Objection> overridden) {
        return members.order(
                daemon,
                "force " + kept + " " + overridden,
                node -> {
                    var _ = node.checkForce(kept, overridden);
                    if (overridden.contains(Objection.NEWER_WAL)) {
                        announceLossOnKeptHosts(node, kept);
                    }
                    world().ledger.backupAnnounced |= overridden.contains(Objection.NO_DATABASE);
                    node.force(kept, overridden);
                });
    }

    /// The refusal that the operator overrides can name a kept server whose WAL is lost.
    private void announceLossOnKeptHosts(MemberChanges node, List<Integer> kept)
            throws StepFailure {
        Matcher survivor =
                ABANDONED_TIMELINE.matcher(
                        node.checkForce(
                                        kept,
                                        Set.of(Objection.RUNNING_PRIMARY, Objection.NO_DATABASE))
                                .refusal());
        if (survivor.find()) {
            world().ledger
                    .abandonBeyond(
                            List.of(Integer.parseInt(survivor.group(1))),
                            daemon.host.members.recoveries());
        }
    }

    CompletableFuture<String> remove(int id) {
        return atLeader(
                "remove " + id,
                node -> {
                    var _ = node.checkRemove(id);
                    node.remove(id);
                });
    }

    CompletableFuture<String> cancelRemoval(int id) {
        return atLeader("cancel " + id, node -> node.cancelRemoval(id));
    }

    /// Joins the next host through this one, if no other cluster has taken that host.
    CompletableFuture<String> add(String site) {
        int id = Math.max(world().founders, daemon.host.members.nextId());
        if (id >= world().hosts.size() || !members.reserve(id, site)) {
            return CompletableFuture.completedFuture("no host is left");
        }
        return atLeader("add " + id + " at " + site, members.adding(id));
    }

    CompletableFuture<String> switchTo(String site, Set<Objection> overridden) {
        Members known = daemon.host.members;
        MemberRun.Command command =
                node -> {
                    var _ = node.checkSwitchTo(site, overridden);
                    node.switchTo(site, overridden);
                };
        return known.isStored()
                        && known.yieldingSite().isEmpty()
                        && !known.activeSite().equals(site)
                ? atLeader("switch to " + site, command)
                : members.order(daemon, "switch to " + site, command);
    }

    CompletableFuture<String> startSite() {
        return members.order(daemon, "start the site", node -> node.startSite(daemon.host.site));
    }

    /// `database copy` for the server of this host.
    CompletableFuture<String> copy() {
        world().ledger.giveUp(world().databases.get(daemon.host.id));
        return carryOut("copy", Order.of(Order.Kind.COPY, daemon.host.id));
    }

    /// `database promote --force`.
    ///
    /// @param successor negative for the standby with the most WAL
    CompletableFuture<String> forcePromotion(int successor) {
        List<Integer> kept =
                successor >= 0
                        ? List.of(successor)
                        : survivors().stream()
                                .filter(id -> world().databases.get(id).answers())
                                .toList();
        world().checker.acceptsLossBeyond(kept.stream().map(world().databases::get).toList());
        world().authority.promotionWasForced = true;
        world().authority.forcedSuccessor = successor;
        // The operator overrules any promotion whose result is unknown.
        world().databases.forEach(one -> world().checker.decidedOn(one.id));
        world().ledger.abandonBeyond(kept, daemon.host.members.recoveries());
        return carryOut(
                "promote " + successor,
                new Order(Order.Kind.REPLACE_PRIMARY, -1, successor, "", true));
    }

    private CompletableFuture<String> carryOut(String title, Order order) {
        return members.order(
                daemon,
                title,
                _ -> {
                    Reply reply = daemon.replication.carryOut(order);
                    if (!reply.succeeded()) {
                        world().ledger.backupAdvised |=
                                reply.failure().cause().contains("restore a backup");
                        throw new StepFailure(reply.failure());
                    }
                });
    }

    private CompletableFuture<String> atLeader(String title, MemberRun.Command command) {
        return leader().map(leader -> members.order(leader, title, command))
                .orElseGet(() -> CompletableFuture.completedFuture("there is no leader"));
    }

    Optional<SimDaemon> leader() {
        return node().core
                .state()
                .leader()
                .filter(_ -> node().view().inTouch())
                .map(NodeId::value)
                .map(world().hosts::get)
                .filter(daemon.host::reaches)
                .flatMap(host -> host.daemon);
    }
}
