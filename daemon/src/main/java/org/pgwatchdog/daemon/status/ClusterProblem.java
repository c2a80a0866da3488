package org.pgwatchdog.daemon.status;

/// A problem in the cluster and its remedy.
///
/// @param cause what is wrong, and where
/// @param remedy what an operator should do
public record ClusterProblem(String cause, String remedy) {
    /// The problem as one line for logs.
    @Override
    public String toString() {
        return cause + "; " + remedy;
    }
}
