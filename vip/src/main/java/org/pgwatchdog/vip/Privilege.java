package org.pgwatchdog.vip;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The privileges that this process needs to manage addresses (`capabilities(7)`).
public enum Privilege {
    /// Adding and deleting addresses (`CAP_NET_ADMIN`).
    CHANGE_ADDRESSES("CAP_NET_ADMIN", 12),
    /// Announcing to the neighbours where an address is now (`CAP_NET_RAW`).
    ANNOUNCE_ADDRESSES("CAP_NET_RAW", 13);

    private static final String EFFECTIVE = "CapEff:";

    private final String capability;
    private final int bit;

    Privilege(String capability, int bit) {
        this.capability = capability;
        this.bit = bit;
    }

    /// Whether this thread has the privilege. True if that cannot be found out: the attempt will show it.
    public boolean held() {
        try {
            return Files.readAllLines(Path.of("/proc/thread-self/status")).stream()
                    .filter(line -> line.startsWith(EFFECTIVE))
                    .map(line -> line.substring(EFFECTIVE.length()).strip())
                    .mapToLong(digits -> Long.parseUnsignedLong(digits, 16))
                    .allMatch(set -> (set >>> bit & 1) == 1);
        } catch (IOException | NumberFormatException e) {
            return true;
        }
    }

    /// How to grant the privilege if it is missing.
    public String remedy() {
        return "this process lacks "
                + capability
                + "; run it as root, or with AmbientCapabilities=CAP_NET_ADMIN CAP_NET_RAW"
                + " in its systemd unit; in a container, use --cap-add net_admin,net_raw or"
                + " the equivalent";
    }
}
