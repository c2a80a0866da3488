package org.pgwatchdog.itest.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.itest.net.Command;

/// The latest release whose commit the changelog names. Building it needs the history of the repository.
public record PreviousRelease(String version, String commit) {
    private static final Pattern ENTRY =
            Pattern.compile("## ([0-9.]+)\n\nThis release is commit `([0-9a-f]+)`");
    private static final Duration BUILD = Duration.ofMinutes(20);

    public static PreviousRelease ofChangelog() throws IOException {
        Matcher entry =
                ENTRY.matcher(Files.readString(DaemonLauncher.CHECKOUT.resolve("CHANGELOG.md")));
        if (!entry.find()) {
            throw new AssertionError("CHANGELOG.md names no commit of a release");
        }
        return new PreviousRelease(entry.group(1), entry.group(2));
    }

    /// Builds its Debian package unless an earlier run has done so, and returns the directory as a host with systemd sees it.
    public String buildPackage() {
        Path directory = Path.of("itest/target/release-" + commit);
        Path packages = DaemonLauncher.CHECKOUT.resolve(directory);
        String script =
                """
                [ ! -d "$1" ] || exit 0
                work=$(mktemp -d)
                trap 'rm -rf "$work"' EXIT
                git clone --quiet --shared --no-checkout "$0" "$work/source"
                git -C "$work/source" checkout --quiet "$2"
                "$work/source/packaging/build" --fast --output "$work/packages" deb
                mv "$work/packages" "$1"
                """;
        Command.run(
                        BUILD,
                        List.of(
                                "sh",
                                "-ec",
                                script,
                                DaemonLauncher.CHECKOUT.toString(),
                                packages.toString(),
                                commit))
                .orThrow();
        return Path.of("/checkout").resolve(directory).toString();
    }
}
