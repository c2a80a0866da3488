package org.pgwatchdog.simulator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.agent.ByteBuddyAgent;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.dynamic.loading.ClassReloadingStrategy;
import net.bytebuddy.implementation.bytecode.assign.Assigner.Typing;
import net.bytebuddy.matcher.ElementMatchers;
import org.junit.platform.commons.support.ReflectionSupport;

/// Prepares the classes of the product in this JVM: it adds the calls of all [Hook]s, and redirects their log to the [World].
final class Instrumentation {
    private static final String PREFIX = "org.pgwatchdog.replication.";

    /// A logger loses its settings unless something refers to it.
    private static final Logger PRODUCT = Logger.getLogger("org.pgwatchdog");

    static {
        PRODUCT.setUseParentHandlers(false);
        PRODUCT.addHandler(new LogHandler());
        Map<String, Set<String>> methods = new TreeMap<>();
        for (Mutant mutant : Mutant.values()) {
            for (String name : hooksFor(mutant).keySet()) {
                int dot = name.lastIndexOf('.');
                methods.computeIfAbsent(name.substring(0, dot), _ -> new TreeSet<>())
                        .add(name.substring(dot + 1));
            }
        }
        methods.forEach(Instrumentation::redefine);
    }

    private Instrumentation() {}

    /// Returns the hooks for one run, by the full name of their method.
    static Map<String, List<Hook>> hooksFor(Mutant mutant) {
        return Stream.concat(new Observer().hooks().stream(), Mutations.of(mutant).stream())
                .collect(Collectors.groupingBy(hook -> PREFIX + hook.method()));
    }

    private static void redefine(String name, Set<String> methods) {
        Class<?> type =
                ReflectionSupport.tryToLoadClass(name).getOrThrow(IllegalStateException::new);
        assertThat(type.getDeclaredMethods())
                .as("the hooked methods of " + name)
                .extracting(method -> method.getName())
                .containsAll(methods);
        new ByteBuddy()
                .redefine(type)
                .visit(
                        Advice.to(Wrapper.class)
                                .on(ElementMatchers.namedOneOf(methods.toArray(String[]::new))))
                .make()
                .load(type.getClassLoader(), ClassReloadingStrategy.of(ByteBuddyAgent.install()));
    }

    /// Byte Buddy copies this code into each hooked method, where the assignments to parameters take effect.
    @SuppressWarnings("UnusedVariable")
    static final class Wrapper {
        private Wrapper() {}

        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static boolean enter(
                @Advice.Origin("#t.#m") String method,
                @Advice.This(optional = true) Object target,
                @Advice.AllArguments(readOnly = false, typing = Typing.DYNAMIC) Object[] arguments,
                @Advice.Local("call") HookedCall call) {
            call = HookedCall.begin(method, target, arguments);
            if (call == null) {
                return false;
            }
            arguments = call.arguments;
            return call.skipped;
        }

        @Advice.OnMethodExit
        static void exit(
                @Advice.Local("call") HookedCall call,
                @Advice.Return(readOnly = false, typing = Typing.DYNAMIC) Object result) {
            if (call != null) {
                result = call.end(result);
            }
        }
    }

    /// The daemon logs an unexpected exception and continues. In the simulation, it ends the run.
    private static final class LogHandler extends Handler {
        @Override
        public void publish(LogRecord entry) {
            SimProcess.caller()
                    .ifPresent(daemon -> {
                        daemon.log(entry.getMessage());
                        if (entry.getLevel().equals(Level.SEVERE) && entry.getThrown() != null) {
                            daemon.world.fail(entry.getThrown());
                        }
                    });
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
