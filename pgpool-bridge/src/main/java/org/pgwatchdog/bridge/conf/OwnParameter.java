package org.pgwatchdog.bridge.conf;

/// A parameter that exists only in pgwatchdog, as [Parameter#clusterWide] or [Parameter#perHost] declares it.
///
/// @param isClusterWide whether all nodes must have the same value. Such a value is sent to other nodes, so it cannot be a secret
record OwnParameter(Parameter parameter, boolean isClusterWide) {
    OwnParameter {
        if (isClusterWide && parameter.secret()) {
            throw new IllegalStateException(
                    parameter.name() + " is secret, and cannot be cluster-wide");
        }
    }
}
