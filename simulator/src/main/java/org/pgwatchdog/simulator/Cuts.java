package org.pgwatchdog.simulator;

import java.util.ArrayList;
import java.util.List;

/// The links between hosts that carry no packets now.
final class Cuts {
    private final boolean[][] cut;
    private final Runnable healed;

    /// One direction between two hosts.
    record Link(int from, int to) {}

    /// @param healed runs each time a link works again
    Cuts(int hosts, Runnable healed) {
        this.cut = new boolean[hosts][hosts];
        this.healed = healed;
    }

    /// The links, in both directions, between each host of `side` and each of `others` that is not on that side.
    static List<Link> between(
            List<? extends SimulatedHost<?>> side, List<? extends SimulatedHost<?>> others) {
        List<Link> links = new ArrayList<>();
        for (SimulatedHost<?> inside : side) {
            for (SimulatedHost<?> outside : others) {
                if (!side.contains(outside)) {
                    links.add(new Link(inside.id(), outside.id()));
                    links.add(new Link(outside.id(), inside.id()));
                }
            }
        }
        return links;
    }

    boolean passes(SimulatedHost<?> from, SimulatedHost<?> to) {
        return !cut[from.id()][to.id()];
    }

    boolean any() {
        for (boolean[] row : cut) {
            for (boolean one : row) {
                if (one) {
                    return true;
                }
            }
        }
        return false;
    }

    void cut(int from, int to) {
        cut[from][to] = true;
    }

    void cut(List<Link> links) {
        links.forEach(link -> cut(link.from(), link.to()));
    }

    void heal(int from, int to) {
        if (cut[from][to]) {
            cut[from][to] = false;
            healed.run();
        }
    }

    void heal(List<Link> links) {
        links.forEach(link -> heal(link.from(), link.to()));
    }

    void healAll() {
        for (int from = 0; from < cut.length; from++) {
            for (int to = 0; to < cut.length; to++) {
                heal(from, to);
            }
        }
    }
}
