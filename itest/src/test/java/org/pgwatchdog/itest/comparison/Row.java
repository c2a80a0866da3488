package org.pgwatchdog.itest.comparison;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// The measurements, in the order in which they are taken. Each has one line in the table for each of its figures.
enum Row {
    IDLE(
            "idle",
            new Figure("CPU of the cluster manager, % of a core", 1),
            new Figure("its memory (RSS), MB", 0),
            new Figure("CPU of the whole host, % of a core", 1)),
    STALE_READS("reads that miss the session's own commit", new Figure("of " + Workloads.READS, 0)),
    PGBENCH(
            "pgbench",
            new Figure("latency with 1 client, ms", 2),
            new Figure("transactions per second with 8 clients", 0)),
    BACKEND_KILLED("one backend process killed", Figure.PAUSE, Figure.LOST),
    OFF("primary's host off", Figure.PAUSE, Figure.LOST),
    PARTITIONED("primary's host partitioned", Figure.PAUSE, Figure.LOST),
    FROZEN("primary's host frozen", Figure.PAUSE, Figure.LOST),
    KILLED("postmaster killed", Figure.PAUSE, Figure.LOST),
    SWITCHOVER("planned switchover", Figure.PAUSE, Figure.LOST),
    POWER("all hosts lose power and boot", Figure.PAUSE, Figure.LOST),
    POWER_WITHOUT_PRIMARY("the same, but the primary's host stays off", Figure.PAUSE, Figure.LOST),
    LOST_ROWS("partition in which clients still reach the primary", Figure.LOST),
    REBOOT_STANDBY("a standby's host reboots", Figure.REFUSED, Figure.PAUSE),
    REBOOT_VIP("the host with the virtual IP reboots", Figure.REFUSED, Figure.PAUSE),
    BUSY(Faults.BUSY_QUERIES + " computing queries on the primary", Figure.PAUSE, Figure.ENDED),
    LARGE_BACKEND_KILLED(
            "after 1.5 GB of WAL: one backend process killed", Figure.PAUSE, Figure.LOST),
    LARGE_SWITCHOVER("after 1.5 GB of WAL: planned switchover", Figure.PAUSE, Figure.LOST),
    LARGE_OFF("after 1.5 GB of WAL: primary's host off", Figure.PAUSE, Figure.LOST),
    MIXED_OFF(
            "mixed workload: primary's host off",
            Figure.PAUSE,
            Figure.total("acknowledged rows lost"),
            Figure.total("crashes (PANIC)"),
            Figure.total("standbys that did not follow"),
            Figure.total("copies that differ or are damaged")),
    /// This row and the following ones come last, because they change the cluster's configuration.
    OFF_STANDBY(
            "each standby's host off in turn",
            Figure.PAUSE,
            new Figure("the same at the primary address", 1),
            Figure.ENDED),
    OFF_DIRECT("primary's host off, at the primary address", Figure.PAUSE, Figure.LOST),
    THROUGHPUT("share of a direct connection", Throughput.figures());

    /// @param decimals how many the table shows
    /// @param isTotal whether the table shows the sum of all runs instead of their median
    record Figure(String name, int decimals, boolean isTotal) {
        static final Figure PAUSE = new Figure("seconds without writes", 1);
        static final Figure LOST = new Figure("acknowledged rows lost", 0);
        static final Figure ENDED = new Figure("sessions ended", 0);
        static final Figure REFUSED = new Figure("failed connections", 0);

        Figure(String name, int decimals) {
            this(name, decimals, false);
        }

        static Figure total(String name) {
            return new Figure(name, 0, true);
        }
    }

    /// What a row needs of its cluster. Only rows of the same kind share one.
    enum Kind {
        PLAIN,
        /// The servers have data to write and replay, on disks with a [WriteLimit] that lose unsynced data with the power.
        LARGE,
        /// The servers are configured for the mixed workload.
        MIXED
    }

    private final String title;
    private final List<Figure> figures;

    Row(String title, Figure... figures) {
        this.title = title;
        this.figures = List.of(figures);
    }

    /// Its name in the option `--rows` and in the file of results.
    String key() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    Kind kind() {
        return switch (this) {
            case LARGE_BACKEND_KILLED, LARGE_SWITCHOVER, LARGE_OFF -> Kind.LARGE;
            case MIXED_OFF -> Kind.MIXED;
            default -> Kind.PLAIN;
        };
    }

    String title() {
        return title;
    }

    List<Figure> figures() {
        return figures;
    }

    /// Takes the measurement once on a healthy cluster, and returns a value for each figure.
    List<Double> measure(Site site, int primary, Duration idleAge) {
        if (kind() == Kind.LARGE) {
            new Workloads(site).writeWithoutCheckpoint(primary);
        }
        Faults faults = new Faults(site, primary);
        return switch (this) {
            case IDLE -> new IdleCost(site).after(idleAge);
            case STALE_READS -> new Workloads(site).missedReads();
            case PGBENCH -> new Workloads(site).pgbench();
            case BACKEND_KILLED, LARGE_BACKEND_KILLED -> faults.backendKilled();
            case OFF, LARGE_OFF -> faults.hostOff();
            case MIXED_OFF -> new MixedFailover(site, primary).measure();
            case OFF_DIRECT -> faults.hostOffAtPrimaryAddress();
            case OFF_STANDBY -> faults.standbysOff();
            case BUSY -> faults.busy();
            case PARTITIONED -> faults.hostPartitioned();
            case FROZEN -> faults.hostFrozen();
            case KILLED -> faults.postmasterKilled();
            case SWITCHOVER, LARGE_SWITCHOVER -> faults.switchover();
            case POWER -> faults.powerFailure(Site.ALL);
            case POWER_WITHOUT_PRIMARY -> faults.powerFailure(Site.allBut(primary));
            case LOST_ROWS -> faults.partitionWithClients();
            case REBOOT_STANDBY -> faults.rebootOfStandby();
            case REBOOT_VIP -> faults.reboot(site.vipHolder());
            case THROUGHPUT -> new Throughput(site, primary).shares();
        };
    }
}
