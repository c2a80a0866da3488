package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.cluster.BuiltPackages;
import org.pgwatchdog.itest.net.Command;

/// Checks the Debian package against Debian's policy. In CI, [PackageIT] installs, upgrades and removes it.
@RequiresSystemd
@Tag("night")
class LintianIT {
    /// It reads the whole Java runtime, while the unit tests compete for the CPUs.
    private static final Duration LINTIAN = Duration.ofMinutes(10);

    @Test
    void packageHasNoErrors() {
        Command lintian =
                Command.run(
                        LINTIAN,
                        List.of(
                                "lintian",
                                "--fail-on=error",
                                BuiltPackages.addXzPackage().toString()));
        assertThat(lintian.exit()).as(lintian.output()).isZero();
    }
}
