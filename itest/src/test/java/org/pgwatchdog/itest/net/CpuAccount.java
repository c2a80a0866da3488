package org.pgwatchdog.itest.net;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Measures the CPU time of all hosts and commands that one test class starts, by running them in a control group. Threads inherit
/// the account of the thread that creates them.
public final class CpuAccount implements AutoCloseable {
    private static final InheritableThreadLocal<ControlGroup> CURRENT =
            new InheritableThreadLocal<>();

    private final ControlGroup group;

    /// Opens an account. The machine must support control groups; see [ControlGroup#obstacle].
    public CpuAccount(Class<?> test) {
        long run = ProcessHandle.current().pid();
        group = ControlGroup.named("pgwdit-" + run + "-cpu-" + test.getSimpleName());
    }

    /// Charges this account for the processes that the calling thread starts from now on.
    public void enter() {
        CURRENT.set(group);
    }

    public Duration cpuTime() {
        return group.cpuTime();
    }

    /// Returns the command that runs this command on the account of the calling thread.
    static List<String> charged(List<String> words) {
        return currentGroup().map(group -> group.inHere(words)).orElse(words);
    }

    static Optional<ControlGroup> currentGroup() {
        return Optional.ofNullable(CURRENT.get()).filter(ControlGroup::exists);
    }

    /// Kills the processes that are left.
    @Override
    public void close() {
        group.close();
    }
}
