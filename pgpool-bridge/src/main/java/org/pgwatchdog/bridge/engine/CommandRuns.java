package org.pgwatchdog.bridge.engine;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.message.FailoverKind;
import org.pgwatchdog.core.model.MonotonicTime;

/// Runs the operator's `failover_command` or `failback_command` for one failover at a time: after the local pool has let go of
/// a primary that lives, and with the standby that has received most as the new primary. With managed replication, each
/// change goes to replication first, which also chooses the new primary.
final class CommandRuns {
    private final EngineState state;
    private final Consumer<FailoverTask> done;
    private @Nullable FailoverTask task;
    private boolean planned;

    /// @param done is told when the command has run for all backends, whether or not it succeeded
    CommandRuns(EngineState state, Consumer<FailoverTask> done) {
        this.state = state;
        this.done = done;
    }

    /// Whether the next switchover is one that ends the old primary by itself. The pool need not let go of it first then, and would
    /// search for the new one in steps of a second.
    void planned(boolean now) {
        planned = now;
    }

    /// Runs the command for these backends, one after the other.
    void begin(FailoverTask current, List<Integer> nodes) {
        task = current;
        current.nextSurvey = MonotonicTime.NEVER;
        current.commands.addAll(nodes);
        if (current.replacesLivingPrimary()
                && state.settings().streaming()
                && !current.quiet
                && !planned) {
            current.step = FailoverTask.Step.RELEASING;
            // A survey may still be under way.
            current.token = state.freshToken();
            current.limit = state.now().plus(EngineLimits.RELEASE_MAX);
            state.replaces(current.oldPrimary);
        } else {
            choose(current);
        }
    }

    /// The local pool has no sessions at the replaced primary any more.
    void released() {
        FailoverTask current = task;
        if (current != null && current.step == FailoverTask.Step.RELEASING) {
            choose(current);
        }
    }

    private void choose(FailoverTask current) {
        current.step = FailoverTask.Step.COMMAND;
        current.limit = MonotonicTime.NEVER;
        List<Integer> successors = current.successors();
        boolean choice =
                successors.size() > 1
                        && !state.isReplicationManaged()
                        && state.settings().streaming()
                        && state.settings().hooks().promotes()
                        && !current.quiet;
        if (choice) {
            current.step = FailoverTask.Step.CHOOSING;
            current.token = state.freshToken();
            state.act(new BridgeAction.FindFurthest(current.token, successors));
        } else {
            nextCommand(current);
        }
    }

    /// Names the standby that has received most to the command. Natives name the first one, which may lack what clients
    /// were told is committed: with `synchronous_standby_names = 'ANY 1 (*)'` any other standby may have confirmed it.
    void furthestFound(long token, int backend) {
        FailoverTask current = task;
        if (current == null
                || current.step != FailoverTask.Step.CHOOSING
                || current.token != token) {
            return;
        }
        if (backend >= 0 && backend != current.newMain) {
            current.notes.add(
                    "backend "
                            + backend
                            + " has received more WAL than backend "
                            + current.newMain
                            + " and was chosen as the new primary");
            current.newMain = backend;
        }
        current.step = FailoverTask.Step.COMMAND;
        nextCommand(current);
    }

    /// One run for each backend that was detached or attached (native `trigger_failover_command`).
    private void nextCommand(FailoverTask current) {
        boolean attach = current.request().kind() == FailoverKind.FAILBACK;
        HookCall.Kind kind = attach ? HookCall.Kind.FAILBACK : HookCall.Kind.FAILOVER;
        Integer node = current.commands.peek();
        if (node == null || current.quiet) {
            task = null;
            done.accept(current);
            return;
        }
        current.token = state.freshToken();
        current.commanded = node;
        if (state.isReplicationManaged() && !current.prepared) {
            current.prepared = true;
            state.act(new BridgeAction.Prepare(current.token, current.changeOf(node)));
            return;
        }
        current.prepared = false;
        current.commands.remove();
        if (!state.settings().hooks().has(kind)) {
            nextCommand(current);
            return;
        }
        state.act(
                new BridgeAction.RunHook(
                        current.token,
                        new HookCall(
                                kind,
                                node,
                                current.newMain,
                                current.oldMain,
                                attach ? current.servingPrimary() : current.oldPrimary)));
    }

    /// The command that runs has seen this backend as the primary, so nobody has to search for it.
    void promoted(int backend) {
        FailoverTask current = task;
        if (current != null
                && current.step == FailoverTask.Step.COMMAND
                && state.backends().isUp(backend)
                && !current.down.contains(backend)) {
            current.promoted = backend;
        }
    }

    /// A command has ended.
    void ended(long token, boolean succeeded, String detail) {
        FailoverTask current = task;
        if (current == null
                || current.step != FailoverTask.Step.COMMAND
                || current.token != token) {
            return;
        }
        if (!detail.isEmpty()) {
            current.notes.add(detail);
        }
        if (!succeeded) {
            current.failed.add(current.commanded);
            state.tell(NoticeLevel.ERROR, "event " + current.operation.id() + ": " + detail);
        }
        nextCommand(current);
    }

    /// Starts nothing more. A command that runs may finish.
    void stop() {
        task = null;
    }
}
