package org.pgwatchdog.itest.comparison;

import java.nio.file.Files;
import java.nio.file.Path;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.systemd.SystemdHost;

/// Limits the writes to the disk of a running host to 125 MB/s, the default throughput of an EBS volume, until it is closed.
///
/// @param device the major and minor number of the loop device
record WriteLimit(String device) implements AutoCloseable {
    private static final long BYTES_PER_SECOND = 125L << 20;

    /// The root of cgroup v1, which also applies to the kernel's writeback.
    private static final Path LIMITS =
            Path.of("/sys/fs/cgroup/blkio/blkio.throttle.write_bps_device");

    static boolean isSupported() {
        return Files.exists(LIMITS);
    }

    static WriteLimit on(SystemdHost host) {
        var limit =
                new WriteLimit(
                        host.run("mountpoint", "-d", "/run/disk").orThrow().output().strip());
        limit.set(BYTES_PER_SECOND);
        return limit;
    }

    /// The next user of the loop device would inherit the limit.
    @Override
    public void close() {
        set(0);
    }

    private void set(long bytesPerSecond) {
        Command.mustRun(
                "sh",
                "-c",
                "echo \"$1\" >\"$0\"",
                LIMITS.toString(),
                device + " " + bytesPerSecond);
    }
}
