package org.pgwatchdog.replication;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pgwatchdog.command.scheduling.Scheduler;
import org.pgwatchdog.replication.fitness.Assessment;
import org.pgwatchdog.replication.fitness.ClusterFitness;
import org.pgwatchdog.replication.member.MemberNode;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.replication.membership.SiteLag;
import org.pgwatchdog.replication.membership.SiteState;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Evidence;
import org.pgwatchdog.replication.rules.Fitness;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Slots;
import org.pgwatchdog.replication.step.Polling;

/// Finds out how far each site is behind, and whether it could take over. Thread-safe; only one thread at a time may take a survey.
final class SiteSurvey {
    private static final Duration ANSWER = Duration.ofMillis(1500);

    /// A site whose WAL is older than this is not ready, because clients would wait for that WAL.
    private static final Duration LAG_MAX = Duration.ofSeconds(10);

    private final ClusterServers databases;
    private final Cluster cluster;
    private final PrimaryClock clock;
    private final ForeignTerms foreignTerms;
    private final long started = Scheduler.now();
    private final Map<String, SiteLag> lags = new TreeMap<>();
    private volatile Map<String, SiteState> last = Map.of();

    SiteSurvey(
            ClusterServers databases,
            Cluster cluster,
            PrimaryClock clock,
            ForeignTerms foreignTerms) {
        this.foreignTerms = foreignTerms;
        this.clock = clock;
        this.databases = databases;
        this.cluster = cluster;
    }

    /// The primary is asked first, so that the WAL which it writes in between does not count as lag.
    void take() {
        Members members = databases.roster().members();
        ClusterView view = cluster.view();
        Report primary =
                view.inTouch() && view.primary() >= 0
                        ? databases.look(view.primary())
                        : Report.unknown(-1);
        if (primary.is(Report.State.PRIMARY)) {
            clock.read(databases, primary);
        }
        Map<String, SiteState> found = new TreeMap<>();
        for (String site : members.sites()) {
            List<Integer> nodes = members.ids(one -> one.isAt(site) && one.is(Member.Stage.REMOTE));
            if (nodes.isEmpty()) {
                lags.remove(site);
            } else if (primary.is(Report.State.PRIMARY)) {
                found.put(site, examine(members, site, nodes, primary));
            }
        }
        last = found;
    }

    private SiteState examine(Members members, String site, List<Integer> nodes, Report primary) {
        List<Integer> connected =
                nodes.stream().filter(cluster.memberNode().orElseThrow()::isConnected).toList();
        List<Report> streaming =
                databases.lookAt(connected, ANSWER).stream()
                        .filter(one -> one.streamsFrom(primary.backend()))
                        .toList();
        long lsn = primary.position().offset();
        long position =
                streaming.stream()
                        .mapToLong(one -> one.position().offset())
                        .max()
                        .orElseGet(() ->
                                primary.server().slots().stream()
                                        .filter(slot ->
                                                !slot.lost()
                                                        && nodes.stream()
                                                                .map(Slots::of)
                                                                .anyMatch(slot.name()::equals))
                                        .mapToLong(slot -> lsn - slot.keptBytes())
                                        .max()
                                        .orElse(-1));
        Optional<SiteLag.Amount> lag =
                lags.computeIfAbsent(site, _ -> new SiteLag())
                        .note(Polling.since(started), lsn, position);
        List<Integer> fit =
                streaming.stream()
                        .filter(one ->
                                one.trouble().isNone() && !one.has(Details.Flag.NODE_UNREACHABLE))
                        .map(Report::backend)
                        .toList();
        String obstacle = "";
        if (!members.isMajorityAt(site, fit)) {
            obstacle =
                    fit.size()
                            + " of its "
                            + nodes.size()
                            + " hosts can be reached and follow the primary";
        } else if (lag.filter(it -> it.age().compareTo(LAG_MAX) > 0).isPresent()
                || streaming.stream().noneMatch(Fitness::replaysPromptly)) {
            obstacle = "it has not caught up with the primary";
        } else {
            obstacle =
                    whyUnfit(
                                    cluster.evidence()
                                            .map(EvidenceSource::last)
                                            .orElse(Evidence.NONE),
                                    fit)
                            .orElse("");
        }
        return new SiteState(
                site, "standby", nodes, lag, obstacle, lackOfAddress(members, site).orElse(""));
    }

    /// Why these hosts of one site could not serve the applications; empty if one is fit to lead, and one to have the primary.
    static Optional<String> whyUnfit(Evidence evidence, List<Integer> hosts) {
        var fitness = new ClusterFitness(evidence);
        return Stream.<Function<Integer, Assessment>>of(fitness::asLeader, fitness::asPrimary)
                .map(role -> hosts.stream().map(role).toList())
                .filter(all -> !all.isEmpty() && all.stream().allMatch(Assessment::isUnfit))
                .map(all -> all.getFirst().reason().toString())
                .findFirst();
    }

    /// The warning about a site that has no virtual IP although the active one has. That can be intended.
    Optional<String> lackOfAddress(Members members, String site) {
        MemberNode node = cluster.memberNode().orElseThrow();
        List<Integer> connected = members.ids(one -> one.isAt(site) && node.isConnected(one.id()));
        return Optional.of(
                        "site "
                                + site
                                + " has no virtual IP, so clients must connect to its hosts while it is active")
                .filter(_ ->
                        !connected.isEmpty()
                                && connected.stream().noneMatch(node::hasVirtualIp)
                                && members.voters().stream().anyMatch(node::hasVirtualIp));
    }

    /// The result of the last survey. Returns at once.
    List<SiteState> states() {
        Members members = databases.roster().members();
        return members.sites().size() < 2
                ? List.of()
                : members.sites().stream().map(site -> stateOf(members, site)).toList();
    }

    private SiteState stateOf(Members members, String site) {
        List<Integer> nodes = members.ids(one -> one.isAt(site));
        if (members.yieldingSite().filter(site::equals).isPresent()) {
            return new SiteState(site, "handing-over", nodes, Optional.empty(), "");
        }
        if (!site.equals(members.activeSite())) {
            return last.getOrDefault(
                    site,
                    new SiteState(
                            site,
                            "standby",
                            nodes,
                            Optional.empty(),
                            "this node has no report from the primary"));
        }
        MemberNode node = cluster.memberNode().orElseThrow();
        String wait =
                node.awaitsOtherSite() && nodes.contains(node.id())
                        ? "this host has not reached the other site since its boot; if that site has not been activated, run: pgwatchdog site start "
                                + site
                        : foreignTerms.advice().orElse("");
        return members.yieldingSite().isEmpty()
                ? new SiteState(
                        site,
                        "active",
                        nodes,
                        Optional.of(new SiteLag.Amount(0, Duration.ZERO)),
                        wait)
                : new SiteState(
                        site,
                        "taking-over",
                        nodes,
                        Optional.empty(),
                        SiteSwitchover.advice(members, databases.records().known()));
    }
}
