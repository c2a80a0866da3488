package org.pgwatchdog.tools.cli;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.tools.client.Status;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `pgwatchdog switchover`: orders the switchover from the local daemon and waits until it is complete. That is the
/// case when another leader has a quorum, this node has released the virtual IP, and the new leader reports that it
/// holds it. A native does not report that; the command then does not mention the virtual IP.
@Command(
        name = "switchover",
        description = {
            "Transfers leadership and the virtual IP to another node.",
            "Run it on the leader, for example before maintenance of its host. pgwatchdog status"
                    + " shows which node is the leader. The command waits until the new leader"
                    + " holds the virtual IP, and then prints the new leader.",
            "To move the primary, see pgwatchdog database switchover; to change the site, see pgwatchdog site switchover."
        },
        footer = {"  pgwatchdog switchover", "  pgwatchdog switchover --to pg3"})
final class SwitchoverCommand extends DaemonCommand {
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final Duration STATUS_LIMIT = Duration.ofSeconds(5);

    @Option(
            names = "--to",
            paramLabel = "NODE",
            description =
                    "The host or ID of the node that should become the leader; default: the most suitable"
                            + " standby node.")
    private @Nullable String target;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "60",
            description =
                    "How long to wait for the new leader. If the time expires, the exit code is 1."
                            + " Default: ${DEFAULT-VALUE}.")
    private int timeoutSeconds;

    private @Nullable Integer to;

    @Override
    public Integer call() throws Exception {
        to = target == null ? null : hosts.node(target);
        int oldLeader = status().leaderId();
        if (to != null && to == oldLeader) {
            return print(node(to) + " is already the leader");
        }
        long end = System.nanoTime() + Duration.ofSeconds(timeoutSeconds).toNanos();
        OptionalInt wanted = to == null ? OptionalInt.empty() : OptionalInt.of(to);
        ControlAnswer answer = daemon.ask(new ControlRequest.Switchover(wanted));
        if (!answer.done()) {
            return print(answer);
        }
        try (var _ = Terminal.waiting("waiting for the new leader")) {
            return await(oldLeader, end);
        }
    }

    private int await(int oldLeader, long end) throws Exception {
        boolean left = false;
        String missing = "";
        while (System.nanoTime() < end) {
            Status status = status();
            int leader = status.leaderId();
            if (left && leader == oldLeader && isComplete(status, leader)) {
                throw new IOException(
                        node(leader)
                                + " is the leader again, because no other node kept the leadership; see pgwatchdog explain last");
            }
            left |= leader != oldLeader;
            if (leader >= 0 && leader != oldLeader && isComplete(status, leader)) {
                if (to != null && leader != to) {
                    throw new IOException(
                            node(leader) + " became the leader instead of " + node(to));
                }
                switch (vipOf(leader, status)) {
                    case UP -> {
                        return print(node(leader) + " leads and has the VIP");
                    }
                    case NONE_OR_UNKNOWN -> {
                        return print(node(leader) + " leads");
                    }
                    case NOT_YET ->
                            missing =
                                    ": "
                                            + node(leader)
                                            + " is the leader, but has not assigned the virtual IP; see its log for the reason";
                }
            }
            Thread.sleep(PAUSE);
        }
        throw new IOException(
                "the switchover is not complete after "
                        + timeoutSeconds
                        + " s"
                        + missing
                        + "; see pgwatchdog status and pgwatchdog explain");
    }

    private String node(int id) {
        return "node " + hosts.known().nodes().label(id);
    }

    /// The state of the virtual IP on the new leader.
    private enum Vip {
        UP,
        NOT_YET,
        NONE_OR_UNKNOWN
    }

    /// The state of the virtual IP. The local node knows it for itself; another node reports it with its takeover.
    private Vip vipOf(int leader, Status status) throws Exception {
        if (status.vip().method().equals("none")) {
            return Vip.NONE_OR_UNKNOWN;
        }
        if (status.local().id() == leader) {
            return Vip.UP;
        }
        ControlAnswer told = daemon.ask(new ControlRequest.Explain(1, false));
        if (!told.done()) {
            return Vip.NONE_OR_UNKNOWN;
        }
        JsonObject takeover = told.data().getAsJsonObject();
        for (JsonElement node : takeover.getAsJsonArray("nodes")) {
            JsonObject peerHistory = node.getAsJsonObject();
            if (peerHistory.get("id").getAsInt() == leader && peerHistory.has("missing")) {
                return Vip.NONE_OR_UNKNOWN;
            }
        }
        long term = Objects.requireNonNull(status.leader()).term();
        boolean thisOne =
                takeover.get("to").getAsInt() == leader && takeover.get("term").getAsLong() >= term;
        return thisOne && takeover.getAsJsonObject("phasesUs").has("acquire")
                ? Vip.UP
                : Vip.NOT_YET;
    }

    private Status status() throws Exception {
        ControlAnswer answer = daemon.ask(new ControlRequest.Status(), STATUS_LIMIT);
        if (!answer.done()) {
            throw new IOException(answer.text());
        }
        return Status.of(answer.data());
    }

    private static boolean isComplete(Status status, int leader) {
        Status.Vip vip = status.vip();
        boolean settled =
                status.local().id() == leader ? vip.held() && vip.isRaised() : !vip.held();
        return status.quorum().exists() && settled;
    }
}
