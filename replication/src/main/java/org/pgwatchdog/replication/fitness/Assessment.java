package org.pgwatchdog.replication.fitness;

import java.util.Comparator;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.replication.rules.Trouble;

/// How suitable one host is for one role.
///
/// @param reason the most serious finding; [Trouble#NONE] if the host is fit
public record Assessment(Suitability suitability, Trouble reason) {
    public static final Assessment FIT = new Assessment(Suitability.FIT, Trouble.NONE);

    /// Assesses the findings that apply to a host.
    ///
    /// @param role for example, `FindingKind::asLeader`
    public static Assessment of(
            Stream<HostFinding> findings, Function<FindingKind, Suitability> role) {
        return findings.map(one -> new Assessment(role.apply(one.kind()), one.trouble()))
                .filter(one -> one.suitability != Suitability.FIT)
                .max(Comparator.comparing(Assessment::suitability))
                .orElse(FIT);
    }

    public boolean isUnfit() {
        return suitability == Suitability.UNFIT;
    }
}
