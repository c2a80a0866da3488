package org.pgwatchdog.replication;

import java.time.Duration;
import java.util.List;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.step.StepFailure;

/// Ends the wait of this node for the other sites, or for the members that may have brought [ForeignTerms], at
/// an operator's request (docs/development/adr/0016-sites.md). Blocks, with a limit.
record SiteStart(ClusterServers databases, MemberExchange exchange, ForeignTerms terms) {
    private static final Duration ANSWER = Duration.ofSeconds(2);

    void run() throws StepFailure {
        if (check().isEmpty()) {
            return;
        }
        exchange.node().confirmSite();
        if (terms.preventElections() && !terms.overtake(exchange.members())) {
            throw StepFailure.of(
                    "too few hosts of this site have confirmed the change; start them, and repeat the command");
        }
    }

    /// Returns the consequence, or none if this node does not wait.
    List<String> check() throws StepFailure {
        var _ = exchange.askAll();
        Members members = exchange.members();
        int own = exchange.node().id();
        boolean waits = exchange.node().awaitsOtherSite() || terms.preventElections();
        if (!waits || !members.voters().contains(own)) {
            return List.of();
        }
        for (Report server :
                databases.lookAt(members.ids(one -> one.is(Member.Stage.REMOTE)), ANSWER)) {
            if (server.is(Report.State.PRIMARY)) {
                throw StepFailure.of(
                        "backend "
                                + server.backend()
                                + " at site "
                                + members.siteOf(server.backend())
                                + " answers as a primary; start pgwatchdog on its host, or stop that server");
            }
        }
        return List.of(
                "site "
                        + members.siteOf(own)
                        + (members.sites().size() > 1
                                ? " starts without having reached the other site. If that site has been activated"
                                : " starts without having reached all its hosts. If the quorum has been forced on one of them")
                        + ", both will accept writes, and this one lacks its commits");
    }
}
