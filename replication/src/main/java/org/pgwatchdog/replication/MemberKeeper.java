package org.pgwatchdog.replication;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.replication.epoch.ForcedFields;
import org.pgwatchdog.replication.epoch.FullRecord;
import org.pgwatchdog.replication.member.MemberChanges;
import org.pgwatchdog.replication.member.MemberNode;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Member.Stage;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.replication.membership.MembersText;
import org.pgwatchdog.replication.membership.Objection;
import org.pgwatchdog.replication.membership.Outlook;
import org.pgwatchdog.replication.membership.SiteState;
import org.pgwatchdog.replication.order.Request;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Evidence;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.step.StepFailure;

/// Begins changes of the members, and takes them through their stages (docs/development/adr/0015-stored-members.md). The stage is in
/// the cluster record, so a new leader continues where the last one has stopped.
final class MemberKeeper implements MemberChanges {
    private static final Duration PAUSE = Duration.ofMillis(100);

    /// How long a request waits until the previous step has taken effect everywhere.
    private static final Duration SETTLING = Duration.ofSeconds(5);

    /// A joining member has caught up if it replays the primary's current WAL within this time.
    private static final Duration CATCH_UP = Duration.ofSeconds(1);

    /// The pause after a switchover that has not moved the primary, because each attempt can end sessions.
    private static final Duration SWITCHOVER_AGAIN = Duration.ofSeconds(20);

    /// The least pause between two questions to the hosts that a forced change has expelled. Two clusters can accept writes until one is answered.
    private static final Duration ASK_EXPELLED_AGAIN = Duration.ofSeconds(1);

    private final ClusterServers databases;
    private final Cluster cluster;
    private final MemberExchange exchange;
    private final MemberNode node;
    private final SiteSwitchover siteSwitchover;
    private final PrimaryClock clock = new PrimaryClock();
    private final SiteSurvey survey;
    private final ForeignTerms foreignTerms;
    private final SiteStart siteStart;
    private final Function<Order, Reply> orders;
    private volatile TimeLimit untilAskingExpelled = new TimeLimit(Duration.ZERO);
    private volatile TimeLimit untilSwitchover = new TimeLimit(Duration.ZERO);

    /// @param orders carries out an operator's order
    MemberKeeper(
            ClusterServers databases,
            Cluster cluster,
            MemberExchange exchange,
            Function<Order, Reply> orders) {
        this.databases = databases;
        this.cluster = cluster;
        this.exchange = exchange;
        this.node = exchange.node();
        this.orders = orders;
        this.siteSwitchover = new SiteSwitchover(databases, cluster, exchange);
        this.foreignTerms = new ForeignTerms(cluster, exchange, this::store);
        this.siteStart = new SiteStart(databases, exchange, foreignTerms);
        this.survey = new SiteSurvey(databases, cluster, clock, foreignTerms);
    }

    @Override
    public Members exchange(Members ofSender) {
        exchange.learn(ofSender);
        return exchange.announced();
    }

    @Override
    public void consult() {
        confirmOwnCopy();
        var _ = exchange.askAll();
        if (node.awaitsOtherSite() && isAcceptedByOtherSites()) {
            node.confirmSite();
        }
    }

    @Override
    public String force(List<Integer> kept, Set<Objection> overridden) throws StepFailure {
        return new ForcedQuorum(databases, cluster, exchange, clock, orders).run(kept, overridden);
    }

    @Override
    public Outlook checkForce(List<Integer> kept, Set<Objection> overridden) throws StepFailure {
        return new ForcedQuorum(databases, cluster, exchange, clock, orders)
                .check(kept, overridden);
    }

    @Override
    public Member add(String host, int port, IntFunction<String> name, String site)
            throws StepFailure {
        require(
                site.isEmpty() || MembersText.isValidSite(site),
                "the name of a site has up to 32 lower-case letters, digits, hyphens and underscores");
        Members members = awaitTurn();
        String place = site.isEmpty() ? members.activeSite() : site;
        Member known =
                members.all().stream()
                        .filter(one -> one.host().equalsIgnoreCase(host) && one.port() == port)
                        .findFirst()
                        .orElse(null);
        if (known != null) {
            require(
                    (known.is(Stage.JOINING) || known.is(Stage.REMOTE)) && known.isAt(place),
                    host + " is already a member; remove it first");
            return known;
        }
        require(
                members.nextId() < Members.IDS,
                "the cluster has used all " + Members.IDS + " node numbers");
        Members next = members.adding(host, port, name.apply(members.nextId()), place);
        request(members, next);
        return next.all().getLast();
    }

    @Override
    public void remove(int id) throws StepFailure {
        Members members = awaitTurn();
        Members next = new Removal(databases, cluster, members, id).begin(this::present);
        if (!next.equals(members)) {
            request(members, next);
        }
    }

    @Override
    public List<String> checkRemove(int id) throws StepFailure {
        var removal = new Removal(databases, cluster, awaitTurn(), id);
        Members _ = removal.begin(this::present);
        return removal.consequences();
    }

    @Override
    public void cancelRemoval(int id) throws StepFailure {
        Members members = awaitTurn();
        require(
                members.has(id),
                "node "
                        + id
                        + " is no longer a member; to add it again, run on its host: pgwatchdog setup --join --via HOST");
        if (members.is(id, Stage.DRAINING)) {
            request(members, members.moving(List.of(id), Stage.ACTIVE));
        }
    }

    @Override
    public List<SiteState> sites() {
        return survey.states();
    }

    @Override
    public void switchTo(String site, Set<Objection> overridden) throws StepFailure {
        Members known = withSite(site);
        if (known.yieldingSite().isPresent()) {
            siteSwitchover.request(known, site);
        } else if (site.equals(known.activeSite())) {
            siteStart.run();
        } else {
            Members members = awaitReadySite(site, overridden);
            request(members, members.switchingTo(site));
        }
    }

    @Override
    public List<String> checkSwitchTo(String site, Set<Objection> overridden) throws StepFailure {
        Members known = withSite(site);
        if (known.yieldingSite().isPresent()) {
            siteSwitchover.check(known, site);
            return List.of();
        }
        return site.equals(known.activeSite())
                ? siteStart.check()
                : survey.lackOfAddress(awaitReadySite(site, overridden), site).stream().toList();
    }

    @Override
    public void startSite(String site) throws StepFailure {
        requireActive(site);
        siteStart.run();
    }

    @Override
    public List<String> checkStartSite(String site) throws StepFailure {
        requireActive(site);
        return siteStart.check();
    }

    private Members withSite(String site) throws StepFailure {
        Members known = exchange.members();
        require(
                known.sites().contains(site),
                "there is no such site; the sites are " + String.join(", ", known.sites()));
        return known;
    }

    private void requireActive(String site) throws StepFailure {
        var _ = exchange.askAll();
        Members known = withSite(site);
        require(
                site.equals(known.siteOf(node.id())),
                "this command must run on a host of site " + site);
        require(
                known.yieldingSite().isPresent() || site.equals(known.activeSite()),
                "site "
                        + known.activeSite()
                        + " is the active one; see pgwatchdog site switchover --help");
    }

    /// Returns the members from which a switchover to this site can begin.
    private Members awaitReadySite(String site, Set<Objection> overridden) throws StepFailure {
        Members members = awaitTurn();
        require(!site.equals(members.activeSite()), "site " + site + " has just become active");
        require(members.isComplete(), "a host is still joining or leaving the cluster");
        int primary = cluster.view().primary();
        List<Integer> present = present();
        List<Integer> ready =
                members.ids(one ->
                        one.isAt(site)
                                && present.contains(one.id())
                                && hasCaughtUp(one.id(), primary));
        require(
                members.isMajorityAt(site, ready),
                "too few hosts at site "
                        + site
                        + " have caught up with the primary; see pgwatchdog status");
        require(
                ready.stream()
                        .anyMatch(id ->
                                databases.roster().current().configured().isEligible(id)
                                        && !databases.records().local().detached().contains(id)),
                "no server at site " + site + " may be promoted");
        Optional<String> unfit =
                SiteSurvey.whyUnfit(
                        cluster.evidence().map(EvidenceSource::recent).orElse(Evidence.NONE),
                        ready);
        require(
                unfit.isEmpty() || overridden.contains(Objection.UNFIT_SITE),
                "site "
                        + site
                        + " is not ready, because "
                        + unfit.orElse("")
                        + Objection.UNFIT_SITE.toOverride("switch over nevertheless"));
        return members;
    }

    /// While this host was down, an operator may have activated another site. Either that site or a leader that has kept running excludes that.
    private void reviewSiteWait() {
        if ((exchange.members().sites().size() > 1 || node.awaitsOtherSite())
                && (cluster.view().inTouch() || isAcceptedByOtherSites())) {
            node.confirmSite();
        }
    }

    private boolean isAcceptedByOtherSites() {
        Members members = exchange.members();
        List<Integer> agreeing =
                members.ids(one -> exchange.isCurrent(one.id()) || one.lostAt() > 0);
        return members.sites().stream()
                .allMatch(site ->
                        site.equals(members.siteOf(node.id()))
                                || members.isMajorityAt(site, agreeing));
    }

    /// See [ForeignTerms#advice].
    Optional<String> obstacleToElections() {
        return foreignTerms.advice();
    }

    /// Whether a change should be continued without the usual pause.
    boolean isUrgent() {
        return exchange.members().yieldingSite().isPresent() && cluster.view().inTouch();
    }

    private Members awaitTurn() throws StepFailure {
        require(
                databases.records().known().epoch().isStored(),
                "a change of the members needs replication_synchronous, and this release on all nodes");
        require(
                exchange.members().isStored()
                        || node.acceptors().size() == exchange.members().all().size(),
                "the members of a cluster with a witness cannot be changed");
        var time = new TimeLimit(SETTLING);
        do {
            Members members = exchange.members();
            if (isSettled(members) && !members.isJoint()) {
                return members;
            }
        } while (!time.spent() && Waits.sleep(PAUSE));
        throw StepFailure.of(
                "the members cannot be changed during an election, a pause, maintenance mode, or another change of the voters");
    }

    private void request(Members from, Members next) throws StepFailure {
        require(
                store(from, next),
                "the cluster has not confirmed the change, which may still take effect; repeat the command");
    }

    private static void require(boolean condition, String otherwise) throws StepFailure {
        if (!condition) {
            throw StepFailure.of(otherwise);
        }
    }

    /// Does what is due in the background. Returns at once.
    void look() {
        boolean _ =
                Task.tryRun(
                        "members",
                        1,
                        () -> {
                            exchange.keepUp();
                            confirmOwnCopy();
                            reviewSiteWait();
                            foreignTerms.review();
                        });
        if (!exchange.members().recoveries().isEmpty() && untilAskingExpelled.spent()) {
            untilAskingExpelled = new TimeLimit(ASK_EXPELLED_AGAIN);
            boolean _ = Task.tryRun("members-expelled", 1, exchange::askExpelled);
        }
        if (exchange.members().sites().size() > 1) {
            boolean _ = Task.tryRun("site-switchover", 1, siteSwitchover::check);
            boolean _ = Task.tryRun("site-survey", 1, survey::take);
        }
        if (cluster.leads() && exchange.members().isStored()) {
            boolean _ = Task.tryRun("members-change", 1, this::proceed);
        }
    }

    /// The writer of a change may have failed before it told anybody. Another write either completes that change or discards it.
    private void confirmOwnCopy() {
        if (databases.records().known().members().supersedes(exchange.members())) {
            FullRecord _ = databases.records().change(ClusterRecord.NONE, current -> current);
        }
    }

    private void proceed() {
        Members members = exchange.members();
        if (!isSettled(members)) {
            return;
        }
        ClusterView view = cluster.view();
        for (int id : view.attached()) {
            if ((!members.has(id) || members.is(id, Stage.REMOTE)) && id != view.primary()) {
                Optional<String> _ = cluster.setAttached(id, false);
            }
        }
        if (members.yieldingSite().isPresent()) {
            moveToOtherSite(members, view);
        } else if (members.isComplete()) {
            List<Integer> back =
                    members.ids(one -> one.lostAt() > 0 && hasReturned(one.id(), view.primary()));
            if (!back.isEmpty()) {
                boolean _ = store(members, members.returned(back));
            }
        } else {
            List<Integer> present = present();
            // Even an unconfirmed write could make later ones depend on members that are absent.
            nextStages(members, view.primary())
                    .filter(next -> members.isQuorum(present) && next.isQuorum(present))
                    .findFirst()
                    .ifPresentOrElse(
                            next -> {
                                boolean _ = store(members, next);
                            },
                            () -> movePrimary(members, view.primary()));
        }
    }

    /// Only when this leader has been elected by the current voters can no earlier ones elect another leader.
    private boolean isSettled(Members members) {
        ClusterView view = cluster.view();
        return node.leadsIn(members.generation())
                && view.inTouch()
                && !view.paused()
                && !cluster.isInMaintenance();
    }

    /// The members that answer now, and have installed the current generation.
    private List<Integer> present() {
        return exchange.askAll().stream()
                .filter(id -> exchange.isCurrent(id) && node.isConnected(id))
                .toList();
    }

    private Stream<Members> nextStages(Members members, int primary) {
        if (members.isJoint()) {
            return Stream.of(members.finished());
        }
        FullRecord record = databases.records().known();
        List<Integer> drained =
                members.ids(one ->
                        one.is(Stage.DRAINING)
                                && !record.reliesOn(one.id())
                                && one.id() != primary);
        List<Integer> ready =
                members.ids(one ->
                        one.is(Stage.JOINING)
                                && node.isConnected(one.id())
                                && hasCaughtUp(one.id(), primary));
        return Stream.of(
                        members.moving(ready, Stage.GAINING_VOTE),
                        members.moving(drained, Stage.LOSING_VOTE))
                .filter(Members::isJoint);
    }

    /// When the link returns after a forced change, the backend status can name the primary of the lost site for a moment.
    private boolean isRecordedPrimary(int backend) {
        return backend >= 0
                && backend == databases.records().known().base().primary()
                && !exchange.members().is(backend, Stage.REMOTE);
    }

    /// Whether the server of a lost member has nothing but the cluster's WAL now.
    private boolean hasReturned(int id, int primary) {
        return id == primary
                ? isRecordedPrimary(id) && databases.look(id).is(Report.State.PRIMARY)
                : node.isConnected(id) && hasCaughtUp(id, primary);
    }

    private boolean hasCaughtUp(int standby, int primary) {
        if (!isRecordedPrimary(primary) || !databases.look(standby).streamsFrom(primary)) {
            return false;
        }
        Report goal = databases.look(primary);
        return goal.is(Report.State.PRIMARY)
                && Waits.until(
                        CATCH_UP,
                        PAUSE,
                        () -> {
                            Report now = databases.look(standby);
                            return now.streamsFrom(primary) && now.lagBehind(goal) == 0;
                        });
    }

    /// The switchover has its own thread, because it goes on waiting for the former primary after the voters have changed.
    private void moveToOtherSite(Members members, ClusterView view) {
        if (members.is(view.primary(), Stage.YIELDING) && untilSwitchover.spent()) {
            boolean _ =
                    Task.tryRun(
                            "site-primary",
                            1,
                            () ->
                                    successorOf(view.primary(), members)
                                            .ifPresent(id -> switchOver(view.primary(), id)));
        }
    }

    /// The leader's own server comes first among equals, so that the virtual IP need not move again. The switchover waits for its attachment.
    private Optional<Integer> successorOf(int primary, Members members) {
        return members.voters().stream()
                .filter(id ->
                        node.isConnected(id)
                                && !databases.records().local().detached().contains(id))
                .sorted(
                        Comparator.comparingInt(databases.limits()::rankOf)
                                .thenComparing(databases::isHere)
                                .reversed())
                .map(databases::look)
                .filter(one ->
                        one.streamsFrom(primary)
                                && one.trouble().isNone()
                                && !one.has(Details.Flag.NEVER_PROMOTED))
                .map(Report::backend)
                .findFirst();
    }

    private void switchOver(int primary, int successor) {
        Reply reply = orders.apply(new Request.SwitchOver(primary, successor, false).order());
        if (!reply.succeeded()) {
            untilSwitchover = new TimeLimit(SWITCHOVER_AGAIN);
            cluster.tell(
                    true, "the primary has not moved to the other site yet: " + reply.failure());
        }
    }

    private void movePrimary(Members members, int primary) {
        if (members.is(primary, Stage.DRAINING) && untilSwitchover.spent()) {
            Reply reply = orders.apply(Order.of(Order.Kind.SWITCH_OVER, -1));
            untilSwitchover = new TimeLimit(SWITCHOVER_AGAIN);
            if (!reply.succeeded()) {
                cluster.tell(
                        true,
                        "node "
                                + primary
                                + " cannot be removed yet, because it has the primary: "
                                + reply.failure());
            }
        }
    }

    /// The members and the synchronous standbys are in one record, so no member can leave while commits depend on it.
    private boolean store(Members from, Members next) {
        List<Integer> leaving =
                from.voters().stream()
                        .filter(id -> !next.voters().contains(id) && !next.is(id, Stage.YIELDING))
                        .toList();
        FullRecord stored =
                databases
                        .records()
                        .change(
                                databases.records().local(),
                                current -> {
                                    boolean isExpected =
                                            current.members()
                                                    .equals(from.isStored() ? from : Members.NONE);
                                    return isExpected
                                                    && current.epoch().isStored()
                                                    && leaving.stream().noneMatch(current::reliesOn)
                                            ? ForcedFields.withMembers(current, next)
                                            : current;
                                });
        exchange.keepUp();
        return stored.members().equals(next);
    }
}
