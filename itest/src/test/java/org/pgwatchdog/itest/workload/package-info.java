/// The mixed workload that tests and benchmarks run during failovers, and the check of the servers afterward.
///
/// [MixedWorkload] configures the servers, including their [WalArchive], and starts [MixedClients], which send the [Statements].
/// [Copies] compares and checks the servers. Nothing here depends on the software that manages the cluster.
@NullMarked
package org.pgwatchdog.itest.workload;

import org.jspecify.annotations.NullMarked;
