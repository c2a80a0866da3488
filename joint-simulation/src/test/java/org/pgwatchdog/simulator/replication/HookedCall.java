package org.pgwatchdog.simulator.replication;

import java.util.Collection;
import java.util.List;
import java.util.function.UnaryOperator;
import org.pgwatchdog.replication.rules.Report;

/// One call of a method that has a [Hook]. The public members are for the code that [Instrumentation] adds to that method.
public final class HookedCall {
    public final Object[] arguments;
    public boolean skipped;
    final SimDaemon daemon;
    final Object target;
    Object result;
    private final List<Hook> hooks;

    private HookedCall(SimDaemon daemon, List<Hook> hooks, Object target, Object[] arguments) {
        this.daemon = daemon;
        this.hooks = hooks;
        this.target = target;
        this.arguments = arguments;
    }

    /// Runs the early hooks. Returns null if no hook applies, which includes the calls that hooks make.
    public static HookedCall begin(String method, Object target, Object[] arguments) {
        SimDaemon daemon = SimProcess.caller().filter(it -> !it.inHook).orElse(null);
        List<Hook> hooks = daemon == null ? null : daemon.world.hooks.get(method);
        if (hooks == null) {
            return null;
        }
        var call = new HookedCall(daemon, hooks, target, arguments);
        call.run(true);
        return call;
    }

    /// Runs the other hooks, and returns the result for the caller.
    public Object end(Object returned) {
        result = skipped ? result : returned;
        run(false);
        return result;
    }

    private void run(boolean early) {
        daemon.inHook = true;
        try {
            for (Hook hook : hooks) {
                if (hook.early() == early) {
                    hook.action().accept(this);
                }
            }
        } finally {
            daemon.inHook = false;
        }
    }

    /// Sets the result. In an early hook, this also skips the method.
    void returns(Object value) {
        result = value;
        skipped = true;
    }

    /// Returns the first argument of this type.
    <T> T argument(Class<T> type) {
        return type.cast(arguments[indexOf(type)]);
    }

    <T> void change(Class<T> type, UnaryOperator<T> change) {
        arguments[indexOf(type)] = change.apply(argument(type));
    }

    private int indexOf(Class<?> type) {
        int index = 0;
        while (!type.isInstance(arguments[index])) {
            index++;
        }
        return index;
    }

    /// Returns the argument that is a collection of reports.
    List<Report> reports() {
        Collection<?> reports = argument(Collection.class);
        return reports.stream().map(Report.class::cast).toList();
    }

    /// Reads a field of the called object.
    <T> T field(String name, Class<T> type) {
        return Internals.field(target, name, type);
    }
}
