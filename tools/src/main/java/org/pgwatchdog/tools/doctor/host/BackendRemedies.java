package org.pgwatchdog.tools.doctor.host;

/// The advice for a backend that is out of service. With `manage_replication`, promoting, rewinding or attaching a server by
/// hand would bypass the checks that protect acknowledged commits.
///
/// @param managed whether `manage_replication` is on
record BackendRemedies(boolean managed) {
    String noPrimary() {
        return managed
                ? "pgwatchdog status shows what the cluster is waiting for, and how to proceed; do not promote a server by hand"
                : "start the old primary and attach it, or promote a standby (pg_ctl promote)";
    }

    String detachedPrimary(int id) {
        return managed ? noPrimary() : attach(id);
    }

    String secondPrimary(int id) {
        return managed
                ? "save any data that only this server has; " + follow(id)
                : copy(id) + "; or run pg_rewind, then " + attach(id);
    }

    String detachedStandby(int id) {
        return managed
                ? follow(id)
                : "run " + attach(id) + " if it follows the primary, or set auto_failback = on";
    }

    String staleStandby(int id) {
        return managed ? follow(id) : "pcp_detach_node -n " + id + "; then " + notStreaming(id);
    }

    String notStreaming(int id) {
        return managed
                ? follow(id)
                : "see its server log (a replication slot may be missing), or rebuild the standby from a base backup: "
                        + copy(id);
    }

    /// Without fencing, a former primary that is merely started is a second primary.
    String stopped(int id) {
        return managed
                ? follow(id)
                : "start PostgreSQL on that host; if it was the primary and another server has been promoted, rebuild it instead:"
                        + " pcp_recovery_node -n "
                        + id;
    }

    private static String follow(int id) {
        return "pgwatchdog status shows the cause; if another server is the primary, run pgwatchdog database follow "
                + id;
    }

    private static String attach(int id) {
        return "pcp_attach_node -n " + id;
    }

    /// PostgreSQL must be stopped, because `pcp_recovery_node` replaces its files.
    private static String copy(int id) {
        return "stop PostgreSQL there, then run pcp_recovery_node -n " + id;
    }
}
