package org.pgwatchdog.itest;

import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.pgwatchdog.itest.CatalogCluster.Hosts;

/// A row of the [ChangeCatalog]. Unless it says otherwise, the prediction must be "ready" without loss, the primary's host
/// loses power, and the failover must succeed.
final class Change {
    /// An action or an assertion.
    interface Step extends Consumer<CatalogCluster> {}

    final String name;
    final List<Step> steps;
    String verdict = Prediction.READY;
    String reason = "";
    boolean lossless = true;
    boolean isInCi;
    List<Step> failure = List.of(cluster -> cluster.powerOff(Hosts.PRIMARY));
    List<Step> outcome = List.of(Outcomes.standbysFollow());
    List<Step> remedy = List.of();
    List<Step> undo = List.of();

    Change(String name, Step... steps) {
        this.name = name;
        this.steps = List.of(steps);
    }

    /// The row also runs in CI, and not only at night.
    Change inCi() {
        isInCi = true;
        return this;
    }

    /// The prediction is "ready", with a warning that contains this regular expression.
    Change warns(String warning) {
        reason = warning;
        return this;
    }

    /// The same, but it does not promise to keep every acknowledged commit.
    Change mayLoseCommits(String warning) {
        lossless = false;
        return warns(warning);
    }

    /// The prediction is "not possible", with an obstacle that contains this regular expression.
    Change notPossible(String obstacle, Step... harm) {
        verdict = Prediction.NOT_POSSIBLE;
        reason = obstacle;
        return outcome(harm);
    }

    Change failure(Step... how) {
        failure = List.of(how);
        return this;
    }

    Change outcome(Step... assertions) {
        outcome = List.of(assertions);
        return this;
    }

    /// What ends the harm. A host that has lost power is still off.
    Change remedy(Step... actions) {
        remedy = List.of(actions);
        return this;
    }

    /// What removes the rest of the change, when all hosts are running again.
    Change undo(Step... actions) {
        undo = List.of(actions);
        return this;
    }

    boolean isPredictedBy(Prediction prediction) {
        return prediction.is(verdict)
                && (!prediction.ready() || prediction.synchronous() == lossless)
                && Pattern.compile(reason).matcher(prediction.reason()).find();
    }

    @Override
    public String toString() {
        return name;
    }
}
