package org.pgwatchdog.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// The code for Pgpool-II 3.3 and 3.4 stands behind a fence: everything in packages named `legacy`, and the classes
/// whose names begin with `Legacy`. Nothing else needs it, apart from the few places that choose between the
/// generations. Who takes those lines and the fenced files away has a pgwatchdog for 3.5 and later.
final class LegacyFenceTest {
    /// What each place has to do with the older generation.
    private static final Set<String> DOORS =
            Set.of(
                    "ClusterSnapshot", // what status shows of it
                    "StatusDocument", // the same as JSON
                    "Daemon", // runs one generation or the other
                    "FlightOrigin", // dumps of its core
                    "ProtocolMismatch", // recognizes the packets of the other generation
                    "Simulation", // its profiles
                    "module-info");

    /// Reads the configuration files of all releases, because convert-config needs that in any case. Its classes for old
    /// parameters stand on this side of the fence.
    private static final String CONFIGURATION = "/bridge/conf/";

    private static final Pattern COMMENT = Pattern.compile("//.*");
    private static final Pattern PACKAGE = Pattern.compile("\\.legacy[.;]");
    private static final Pattern CLASS = Pattern.compile("(?<!\")\\bLegacy[A-Z]\\w*");

    @Test
    void onlyTheDoorsLeadThroughTheFence() {
        Set<String> leadingThrough = new TreeSet<>();
        for (Path file : Checkout.files(".java")) {
            String name = file.getFileName().toString().replace(".java", "");
            String path = file.toString();
            boolean configuration = path.contains(CONFIGURATION);
            boolean fenced =
                    path.contains("/legacy/") || (name.startsWith("Legacy") && !configuration);
            if (path.contains("/src/main/") && !fenced) {
                String code = COMMENT.matcher(Checkout.read(file)).replaceAll("");
                if (PACKAGE.matcher(code).find()
                        || (!configuration && CLASS.matcher(code).find())) {
                    leadingThrough.add(name);
                }
            }
        }
        assertThat(leadingThrough).containsExactlyInAnyOrderElementsOf(DOORS);
    }
}
