package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import org.pgwatchdog.replication.membership.Member;

/// The facts about this host that decide how it joins a cluster which can store its members.
///
/// @param former empty if this host has not been set up for a cluster
record Join(
        SetupRequest request,
        Host host,
        Configuration conf,
        Sponsor sponsor,
        Optional<Rejoin> former) {
    /// Empty unless this host is a member already, so that it keeps its number and its votes.
    Optional<Member> presentMember() throws SetupRefusal {
        Optional<Member> member =
                former.flatMap(configured -> configured.placeAmong(sponsor.cluster().members()));
        if (member.isPresent() && !request.site().isEmpty() && !member.get().isAt(request.site())) {
            throw new SetupRefusal(
                    "this host is a member at site "
                            + member.get().site()
                            + ". To move it, first run: pgwatchdog node remove "
                            + member.get().host());
        }
        return member;
    }

    /// The name under which the members will know this host.
    String name() throws SetupRefusal {
        Optional<String> kept = former.flatMap(rejoin -> rejoin.keptName(request.nodeId()));
        return kept.isPresent() ? kept.get() : sponsor.nameOf(host, request);
    }

    /// Returns the place that this host would get, unless it cannot join as it is.
    Admission expect(SetupKey key) throws SetupRefusal, IOException {
        if (former.isPresent()) {
            former.get().require(key);
        } else {
            sponsor.requirePorts(
                    conf.text("port").orElse("9999"),
                    PostgresScan.onlyRunning(
                                    request.root(),
                                    Set.of(sponsor.cluster().members().all().getLast().port()))
                            .port());
        }
        return sponsor.expect(name(), request.site());
    }

    /// See [Rejoin#plan]. Only for a former member.
    SetupPlan planRejoin(Admission given, FileChange.Access access, String poolUnit)
            throws SetupRefusal, IOException {
        Rejoin rejoin = former.orElseThrow();
        if (given.own().is(Member.Stage.REMOTE)) {
            rejoin.requireOwnAddresses(request, sponsor.parametersOfActiveSite());
        }
        return new Rejoin(conf.with(sponsor.parametersFor(given, request)), rejoin.settings())
                .plan(given, request, host, access, poolUnit);
    }
}
