package org.pgwatchdog.itest.comparison;

import java.util.List;
import org.pgwatchdog.itest.systemd.DebianRelease;

/// A column of the results: one of the [Options#CLUSTERS] on a release of Debian.
record Setup(String cluster, DebianRelease release) {
    /// Each of the clusters on each of the releases.
    static List<Setup> of(List<String> clusters, List<DebianRelease> releases) {
        return releases.stream()
                .flatMap(release -> clusters.stream().map(cluster -> new Setup(cluster, release)))
                .toList();
    }

    /// Its name in the file of results and in the table.
    String name() {
        return release == DebianRelease.TRIXIE ? cluster : cluster + "-" + release.codename();
    }
}
