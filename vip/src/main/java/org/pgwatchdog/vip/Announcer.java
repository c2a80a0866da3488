package org.pgwatchdog.vip;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.vip.linux.InterfaceTable;
import org.pgwatchdog.vip.linux.Link;
import org.pgwatchdog.vip.linux.NeighbourAnnouncement;
import org.pgwatchdog.vip.linux.SystemCallException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Announces to the neighbours that this host has the virtual IP: immediately, and again in the background at
/// [VipLimits#ANNOUNCE_AGAIN_AFTER], because they may ignore the first announcement. Thread-safe.
final class Announcer {
    private static final Logger LOG = LoggerFactory.getLogger(Announcer.class);
    private static final String THREAD = "pgwatchdog-vip-announcer";

    private final LocalVip local;

    /// Counts calls of [#announce] and [#stop]. Each call ends the repetitions of earlier announcements.
    private final AtomicLong generation = new AtomicLong();

    Announcer(LocalVip local) {
        this.local = local;
    }

    /// Announces the address on an interface that has it. A failure is only a warning, because neighbours that ask for
    /// the address get an answer anyway.
    Result announce(Link link) {
        if (!link.hasNeighbours()) {
            stop();
            return new Result(false, link.name() + " needs no announcement");
        }
        repeat(link);
        String obstacle = obstacle(link);
        if (obstacle.isEmpty()) {
            return new Result(true, "announced");
        }
        LOG.warn("the virtual IP cannot be announced: {}", obstacle);
        return new Result(false, "not announced: " + obstacle);
    }

    /// @param detail what was done, for the log
    record Result(boolean isAnnounced, String detail) {}

    /// Repeats in the background what was announced just now, by this class or a command.
    void repeat(Link link) {
        long mine = generation.incrementAndGet();
        if (link.hasNeighbours()) {
            Task.run(THREAD, () -> again(link.name(), mine));
        }
    }

    /// Announces the address, in the background only, through an interface that does not have it but answers for it.
    void announceThrough(String device) {
        long mine = generation.incrementAndGet();
        Task.run(THREAD, () -> through(device, mine));
    }

    /// Stops announcing, because the address leaves this host.
    void stop() {
        generation.incrementAndGet();
    }

    /// Sends the announcement. Returns why that was not possible, or an empty text.
    private String obstacle(Link link) {
        if (!link.carries()) {
            return link.name() + " has no carrier";
        }
        try {
            NeighbourAnnouncement.send(link, local.address());
            return "";
        } catch (SystemCallException e) {
            return e.lacksPrivilege()
                    ? Privilege.ANNOUNCE_ADDRESSES.remedy()
                    : String.valueOf(e.getMessage());
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private void again(String device, long mine) {
        try {
            for (int round = 0; awaitRepetition(round, mine); round++) {
                InterfaceTable table = local.table();
                Optional<Link> link = table.link(device).filter(Link::carries);
                if (link.isPresent()
                        && table.holding(local.address()).stream()
                                .anyMatch(one -> one.index() == link.get().index())) {
                    NeighbourAnnouncement.send(link.get(), local.address());
                }
            }
        } catch (IOException e) {
            // Who may not announce has been told so, or has arping_cmd for it.
            if (!(e instanceof SystemCallException refused && refused.lacksPrivilege())) {
                LOG.warn("announcing the virtual IP again failed: error={}", e.getMessage());
            }
        }
    }

    private void through(String device, long mine) {
        int round = 0;
        try {
            do {
                Optional<Link> link = local.table().link(device).filter(Link::carries);
                if (link.filter(Link::hasNeighbours).isPresent()) {
                    NeighbourAnnouncement.send(link.get(), local.address());
                }
            } while (awaitRepetition(round++, mine));
        } catch (IOException e) {
            LOG.warn("announcing the virtual IP failed: error={}", e.getMessage());
        }
    }

    /// Waits from the announcement before until this repetition, counted from 0.
    ///
    /// @return false if there is no such repetition, or it is no longer wanted
    private boolean awaitRepetition(int round, long mine) {
        List<Duration> times = VipLimits.ANNOUNCE_AGAIN_AFTER;
        if (round >= times.size()) {
            return false;
        }
        Duration before = round == 0 ? Duration.ZERO : times.get(round - 1);
        return Waits.sleep(times.get(round).minus(before)) && generation.get() == mine;
    }
}
