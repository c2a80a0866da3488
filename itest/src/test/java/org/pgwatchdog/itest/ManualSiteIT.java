package org.pgwatchdog.itest;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.itest.net.Browser;
import org.pgwatchdog.itest.net.Layout;
import org.pgwatchdog.itest.net.Netns;
import org.pgwatchdog.itest.net.TestHosts;

/// Builds the site of the manual and searches it, on a host without access to the Internet. The strict build includes the checks of
/// the navigation and the anchors in `packaging/site/checks.py`.
@RequiresHosts
final class ManualSiteIT {
    private static final Duration BUILD = Duration.ofMinutes(5);

    @Test
    void theSiteIsBuiltWithoutWarningsAndSearchedWithoutAServer(@TempDir Path site) {
        String configuration = Path.of("../mkdocs.yml").toAbsolutePath().normalize().toString();
        try (TestHosts hosts = TestHosts.create(Layout.SWITCH, 1, 0)) {
            Netns host = hosts.host(0);
            host.run(
                            BUILD,
                            "/usr/bin/mkdocs",
                            "build",
                            "--strict",
                            "-f",
                            configuration,
                            "-d",
                            site.toString())
                    .orThrow();

            try (Browser browser = Browser.on(host)) {
                browser.open(site.resolve("start/tutorial.html").toUri() + "?q=ausearch");
                browser.awaitText(".md-search-result__list", "SELinux");
            }
        }
    }
}
