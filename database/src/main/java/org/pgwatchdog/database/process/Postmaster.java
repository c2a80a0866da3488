package org.pgwatchdog.database.process;

import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The first process of a running PostgreSQL server, which starts all others. Two are equal if they are the same process.
public final class Postmaster {
    private final long pid;
    private final long started;
    private final Path file;
    private final MemorySegment stat;
    private final MemorySegment children;

    /// @param started its start in the kernel's ticks since boot: its id may belong to another process later
    public Postmaster(long pid, long started) {
        this.pid = pid;
        this.started = started;
        this.file = ProcessStat.file(pid, "stat");
        this.stat = PreallocatedCalls.name(file.toString());
        this.children = PreallocatedCalls.name("/proc/" + pid + "/task/" + pid + "/children");
    }

    public long pid() {
        return pid;
    }

    long started() {
        return started;
    }

    /// The file with its state.
    Path file() {
        return file;
    }

    /// The name of that file for [PreallocatedCalls#read].
    MemorySegment stat() {
        return stat;
    }

    /// The name of the kernel's list of its children.
    MemorySegment children() {
        return children;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Postmaster same && same.pid == pid && same.started == started;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(pid);
    }

    @Override
    public String toString() {
        return "process " + pid;
    }
}
