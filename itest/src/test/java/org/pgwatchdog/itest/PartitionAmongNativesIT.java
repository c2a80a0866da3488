package org.pgwatchdog.itest;

import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/// [PartitionCases] where most nodes are native.
@RequiresHosts
@ParameterizedClass(name = "{0} led by {1}", allowZeroInvocations = true)
@MethodSource("org.pgwatchdog.itest.LedCluster#mostlyNativeLedByOurs")
class PartitionAmongNativesIT extends PartitionCases {}
