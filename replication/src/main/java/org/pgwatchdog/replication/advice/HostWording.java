package org.pgwatchdog.replication.advice;

/// How a finding refers to the host that has made it.
public record HostWording(String inCause, String inRemedy) {
    /// For the output of a command on that host.
    public static final HostWording LOCAL = new HostWording("this host", "this host");

    /// For a finding that all nodes show.
    public static HostWording ofBackend(int backend) {
        return new HostWording("the host of backend " + backend, "that host");
    }
}
