/// Measures the README's cluster beside Patroni, on Debian hosts with systemd that can lose power and boot. This is a program for
/// `bench/run cluster`, not a test. docs/development/benchmarks.md describes the method.
///
/// [ClusterFigures] takes each [Row] on each [Product], and appends to [Results]. A [Site] consists of the hosts, [Writers] are
/// the clients, and [Faults], [MixedFailover], [Workloads] and [IdleCost] make the measurements.
@NullMarked
package org.pgwatchdog.itest.comparison;

import org.jspecify.annotations.NullMarked;
