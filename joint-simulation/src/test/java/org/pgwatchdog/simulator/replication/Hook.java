package org.pgwatchdog.simulator.replication;

import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// Observes or changes the calls of one method of the product, within simulated daemons. The checker and the mutants use hooks,
/// so that the shipped code needs no switches for tests.
///
/// @param method the name of the class below `org.pgwatchdog.replication`, a dot, and the name of the method
/// @param early whether the action runs before the method, instead of after its return
record Hook(String method, boolean early, Consumer<HookedCall> action) {
    static Hook before(String method, Consumer<HookedCall> action) {
        return new Hook(method, true, action);
    }

    static Hook after(String method, Consumer<HookedCall> action) {
        return new Hook(method, false, action);
    }

    /// Replaces the body of a method with a constant.
    static Hook returning(String method, Object result) {
        return before(method, call -> call.returns(result));
    }

    /// Empties a method that returns nothing.
    static Hook skipping(String method) {
        return returning(method, "");
    }

    /// Changes the first argument of this type.
    static <T> Hook changing(String method, Class<T> type, UnaryOperator<T> change) {
        return before(method, call -> call.change(type, change));
    }
}
