package org.pgwatchdog.database.process;

/// Signals all processes of a running server. Reads `/proc` only, so a disk that hangs does not delay it, and allocates
/// nothing. An instance belongs to one thread at a time.
public final class Processes {
    /// How often a server is looked through while its postmaster still runs; the caller then tries again.
    private static final int PASSES_MAX = 5;

    /// 7 digits and a blank each: room for more processes than a host has for one server.
    private static final int LIST_BYTES_MAX = 512 * 1024;

    private final PreallocatedCalls calls = new PreallocatedCalls(LIST_BYTES_MAX);

    public PreallocatedCalls calls() {
        return calls;
    }

    /// Stops them all with SIGSTOP: the postmaster first, so that it starts no more, then its children. A process that
    /// has the signal finishes at most the system call that it is in, and runs no other instruction.
    ///
    /// @return whether each of them has the signal; false if the postmaster still runs, or belongs to another user
    public boolean suspend(Postmaster postmaster) {
        if (!isAlive(postmaster)) {
            return true;
        }
        if (calls.kill(postmaster.pid(), PreallocatedCalls.SIGSTOP) == PreallocatedCalls.EPERM) {
            return false;
        }
        for (int pass = 0; pass < PASSES_MAX; pass++) {
            boolean complete = startsNoMore(state(postmaster));
            signalChildren(postmaster, PreallocatedCalls.SIGSTOP);
            if (complete) {
                return true;
            }
        }
        return false;
    }

    /// Lets them all go on.
    public void resume(Postmaster postmaster) {
        if (isAlive(postmaster)) {
            signalChildren(postmaster, PreallocatedCalls.SIGCONT);
            int _ = calls.kill(postmaster.pid(), PreallocatedCalls.SIGCONT);
        }
    }

    /// Kills all but the postmaster, which stays suspended. None runs another instruction.
    public void killChildren(Postmaster postmaster) {
        if (isAlive(postmaster)) {
            boolean _ = suspend(postmaster);
            signalChildren(postmaster, PreallocatedCalls.SIGKILL);
        }
    }

    public void kill(Postmaster postmaster) {
        if (isAlive(postmaster)) {
            int _ = calls.kill(postmaster.pid(), PreallocatedCalls.SIGKILL);
        }
    }

    /// Whether a process that has SIGSTOP starts no other any more. One that runs (`R`), or waits for memory or a disk
    /// (`D`), may be in the middle of that.
    private static boolean startsNoMore(char state) {
        return state != 'R' && state != 'D';
    }

    /// Does all that [#suspend] does, with a signal that has no effect, to this process and its children.
    public void rehearse(int rounds) {
        long self = ProcessHandle.current().pid();
        Postmaster none = new Postmaster(self, ProcessStat.started(self));
        for (int round = 0; round < rounds; round++) {
            int _ = calls.kill(self, 0);
            boolean _ = startsNoMore(state(none));
            signalChildren(none, 0);
        }
    }

    /// Whether that very process still exists, and is not only waiting for its parent to notice its end.
    public boolean isAlive(Postmaster postmaster) {
        char state = state(postmaster);
        return state != 0 && state != 'Z' && state != 'X';
    }

    /// The state as in `ps`; 0 if that very process does not exist.
    private char state(Postmaster postmaster) {
        int length = calls.read(postmaster.stat());
        boolean same =
                length > 0 && ProcessStat.started(calls.bytes(), length) == postmaster.started();
        return same ? ProcessStat.state(calls.bytes(), length) : 0;
    }

    private void signalChildren(Postmaster postmaster, int signal) {
        int length = calls.read(postmaster.children());
        long pid = 0;
        for (int index = 0; index < length; index++) {
            byte digit = calls.bytes()[index];
            if (digit >= '0') {
                pid = pid * 10 + digit - '0';
            } else if (pid > 0) {
                int _ = calls.kill(pid, signal);
                pid = 0;
            }
        }
    }
}
