package org.pgwatchdog.daemon.bridge;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.bridge.engine.HookCall;
import org.pgwatchdog.bridge.pool.HookAccess;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;

/// Keeps a follow_primary_command from deleting the last copy of the data when the new primary fails.
///
/// Pgpool-II's example deletes the standby's data if `pg_rewind` fails, as it does when the new primary is gone. So such a
/// script is ended as soon as the new primary is. That leaves a standby that may be stopped, so the script also begins only when
/// the new primary has survived its first clients, unless their commits wait for a standby. Other commands just run.
final class FollowGuard implements HookAccess {
    /// How long a new primary must have served before the first such script begins.
    static final Duration PROBATION = Duration.ofSeconds(3);

    private final HookAccess hooks;
    private final BooleanSupplier deletesUnasked;
    private final Primaries primaries;
    private final Duration probation;

    /// The primary that has passed its probation since the last failover; -1 if none has.
    private volatile int proven = -1;

    private volatile @Nullable Asked asked;

    /// A question to the new primary that is under way.
    private record Asked(int primary, Task<Boolean> synchronous) {}

    /// What is asked of the new primary. Each call blocks for a bounded time.
    interface Primaries {
        /// Whether its commits wait for a standby.
        boolean isSynchronous(int backend);

        /// Waits for a fraction of a second, and less if the server ends.
        ///
        /// @return false if the server is gone
        boolean staysUp(int backend);
    }

    /// @param deletesUnasked whether the command is such a script now
    FollowGuard(
            HookAccess hooks,
            BooleanSupplier deletesUnasked,
            Primaries primaries,
            Duration probation) {
        this.hooks = hooks;
        this.deletesUnasked = deletesUnasked;
        this.primaries = primaries;
        this.probation = probation;
    }

    @Override
    public Ending run(HookCall call) {
        if (call.kind() == HookCall.Kind.FAILOVER) {
            return failOver(call);
        }
        if (call.kind() != HookCall.Kind.FOLLOW_PRIMARY || !deletesUnasked.getAsBoolean()) {
            return hooks.run(call);
        }
        return passesProbation(call.newMain()) ? watch(call) : gone(call, "was not started", "");
    }

    /// Asks the new primary at once, because commits may wait for the first follow_primary_command.
    private Ending failOver(HookCall call) {
        proven = -1;
        asked = null;
        Ending ending = hooks.run(call);
        int primary = call.newMain();
        if (primary >= 0 && call.node() == call.oldPrimary() && deletesUnasked.getAsBoolean()) {
            asked =
                    new Asked(
                            primary,
                            Task.start("follow-guard", () -> primaries.isSynchronous(primary)));
        }
        return ending;
    }

    /// An early "no" may have come before the server was a primary, or from no answer at all.
    private boolean isSynchronous(int primary) {
        Asked early = asked;
        asked = null;
        return (early != null && early.primary() == primary && early.synchronous().join())
                || primaries.isSynchronous(primary);
    }

    private boolean passesProbation(int primary) {
        if (proven != primary && !isSynchronous(primary)) {
            var time = new TimeLimit(probation);
            do {
                if (!primaries.staysUp(primary)) {
                    return false;
                }
            } while (!time.spent());
        }
        proven = primary;
        return true;
    }

    private Ending watch(HookCall call) {
        Task<Ending> command = Task.start("hook-" + call.kind(), () -> hooks.run(call));
        Task<Boolean> watch =
                Task.start("follow-guard", () -> endsCommand(call.newMain(), command));
        Ending ending = command.join();
        return !ending.succeeded() && watch.join()
                ? gone(
                        call,
                        "was terminated",
                        ". If the backend is stopped now, start it so that it can be promoted")
                : ending;
    }

    /// Ends the command if the primary is gone before the command has ended.
    private boolean endsCommand(int primary, Task<Ending> command) {
        Future<Ending> result = command.result();
        while (!result.isDone()) {
            if (!primaries.staysUp(primary) && !result.isDone()) {
                command.interrupt();
                return true;
            }
        }
        return false;
    }

    private static Ending gone(HookCall call, String what, String advice) {
        return new Ending(
                false,
                "follow_primary_command for backend "
                        + call.node()
                        + " "
                        + what
                        + ": the new primary, backend "
                        + call.newMain()
                        + ", is down, and the command would delete the backend's data"
                        + advice);
    }
}
