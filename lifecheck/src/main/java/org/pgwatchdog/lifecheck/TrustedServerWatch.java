package org.pgwatchdog.lifecheck;

import java.time.Duration;
import java.util.List;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.lifecheck.detect.TrustedServers;
import org.pgwatchdog.lifecheck.probe.PingProbe;
import org.pgwatchdog.lifecheck.probe.ProbeOutcome;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks all trusted servers once per interval, for the first time one interval after the start. The first answer
/// decides a round; without any answer, the last failure does.
final class TrustedServerWatch implements Watch {
    private static final Logger LOG = LoggerFactory.getLogger(TrustedServerWatch.class);

    /// Additional time for the shell, and for killing it after the probe's own time limit.
    private static final Duration MARGIN = Duration.ofSeconds(1);

    private final Duration interval;
    private final TrustedServerSettings settings;
    private volatile PingProbe probe;
    private final TrustedServers detector;
    private final Verdicts verdicts;
    private final ProbeExecutor probeExecutor;
    private MonotonicTime nextRound;
    private Round round = new Round(0);

    TrustedServerWatch(
            LifecheckSettings settings,
            Verdicts verdicts,
            ProbeExecutor probeExecutor,
            MonotonicTime now) {
        this.interval = settings.interval();
        this.settings = settings.trusted();
        this.probe = new PingProbe(settings.trusted());
        this.detector = new TrustedServers(settings.local().id());
        this.verdicts = verdicts;
        this.probeExecutor = probeExecutor;
        this.nextRound = now.plus(interval);
    }

    @Override
    public void use(QuerySettings query, TrustedServerSettings trusted) {
        probe = new PingProbe(trusted);
    }

    @Override
    public MonotonicTime deadline() {
        return nextRound;
    }

    @Override
    public void run(MonotonicTime now) {
        nextRound = now.plus(interval);
        if (round.open > 0) {
            return;
        }
        List<String> servers = settings.servers();
        Round fresh = new Round(servers.size());
        round = fresh;
        for (String server : servers) {
            boolean sent =
                    probeExecutor.send(
                            "trusted-" + server,
                            settings.timeout().plus(MARGIN),
                            () -> probe.ask(server),
                            outcome -> ended(fresh, server, outcome));
            if (!sent) {
                ended(
                        fresh,
                        server,
                        new ProbeOutcome.Failed("the previous check has not finished"));
            }
        }
    }

    private void ended(Round of, String server, ProbeOutcome outcome) {
        switch (outcome) {
            case ProbeOutcome.Answered _ -> {}
            case ProbeOutcome.Failed(String reason, _) ->
                    LOG.info("trusted server not reached server={} why=\"{}\"", server, reason);
        }
        of.open--;
        of.undecided |= outcome.isUndecided();
        if (outcome.answered() && !of.reached) {
            of.reached = true;
            decide(true);
        } else if (of.open == 0 && !of.reached && !of.undecided) {
            decide(false);
        }
    }

    private void decide(boolean reached) {
        detector.observe(reached).ifPresent(verdicts::report);
        verdicts.networkDown(detector.isUnreachable());
    }

    /// One check of all servers.
    private static final class Round {
        private int open;
        private boolean reached;

        /// Whether this host could not even send one of the requests.
        private boolean undecided;

        Round(int open) {
            this.open = open;
        }
    }
}
