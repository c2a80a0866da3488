package org.pgwatchdog.database.fence;

import java.util.List;
import org.pgwatchdog.database.process.Processes;

/// The thread that suspends primaries when the permit ends, and lets them go on when there is a new one.
///
/// It waits for nothing but the clock: it takes no lock that is held while somebody waits, reads nothing from a disk,
/// writes no log and allocates next to nothing. So it is the first to act when a frozen host goes on.
public final class FenceThread {
    /// How often suspended servers are suspended anew, in nanoseconds: somebody may have let a process go on.
    private static final long REPEAT = 20_000_000;

    /// The same while a process has not stopped yet.
    private static final long AGAIN = 1_000_000;

    /// A thread that wakes so much later than the end of the permit was frozen.
    private static final long FROZEN = 100_000_000;

    /// How long it uses [#AGAIN] then. Whoever thaws processes one by one, by `SIGCONT`, undoes their suspension.
    private static final long THAW = 500_000_000;

    /// Rounds of all that is needed at the end of a permit, so that Java has loaded and compiled it by then.
    private static final int REHEARSALS = 300;

    /// Waking it takes a few microseconds, unless it is about to end by itself.
    private static final long END_MILLIS_MAX = 1000;

    private final List<FencedServer> servers;
    private final Permit permit;
    private final BootClockTimer timer;
    private final Runnable ended;
    private final Thread thread = new Thread(this::run, "primary-fence");
    private volatile boolean closed;

    /// @param ended called when the permit has ended and the known primaries are suspended; must not wait
    public FenceThread(
            List<FencedServer> servers, Permit permit, BootClockTimer timer, Runnable ended) {
        this.servers = List.copyOf(servers);
        this.permit = permit;
        this.timer = timer;
        this.ended = ended;
        thread.setDaemon(true);
    }

    public void start() {
        thread.start();
    }

    private void run() {
        Processes processes = new Processes();
        processes.rehearse(REHEARSALS);
        processes.calls().runFirst();
        boolean permitted = true;
        long thawed = 0;
        while (!closed) {
            long now = processes.calls().sinceBoot();
            long end = permit.end();
            boolean before = permitted;
            permitted = now < end;
            if (before && !permitted && now - end > FROZEN) {
                thawed = now + THAW;
            }
            // Without a primary there is nothing to do until one shows up.
            long next = permitted ? end : Permit.ALWAYS;
            for (int index = 0; index < servers.size(); index++) {
                FencedServer server = servers.get(index);
                if (server.apply(permitted, processes)) {
                    next = Math.min(next, now + (server.stands() && now > thawed ? REPEAT : AGAIN));
                }
            }
            if (before && !permitted) {
                ended.run();
            }
            timer.await(next, processes.calls());
        }
    }

    /// Ends the thread; it leaves the servers as they are.
    ///
    /// @return whether it has ended
    public boolean end() {
        closed = true;
        timer.wake();
        try {
            thread.join(END_MILLIS_MAX);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return !thread.isAlive();
    }
}
