package org.pgwatchdog.itest.cluster;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.pgwatchdog.itest.net.Command;

/// The program as the packages have it, with its own runtime and cache of classes. Without those a start takes longer than
/// the other nodes wait for a leader that restarts, and hundreds of starts keep the machine busy.
///
/// It is made once in the life of the test's process. It lies in the checkout, so that hosts with files of their own find it.
final class PackagedProgram {
    private static final Path DIRECTORY = Path.of("itest", "target", "packaged");
    private static final Path LAUNCHER = DIRECTORY.resolve("pgwatchdog", "bin", "pgwatchdog");
    private static final Duration BUILD = Duration.ofMinutes(10);

    /// The daemons of tests live for half a minute, and would spend a third of their work on compiling. Not for the packages:
    /// the rehearsals of a fence and of calls to AWS count on the usual threshold.
    private static final String COMPILE_LESS =
            "s/-XX:TieredStopAtLevel=1/& -XX:CompileThresholdScaling=5/";

    private static boolean made;

    private PackagedProgram() {}

    /// Its launcher, on a host that has the checkout at this path.
    static synchronized Path launcher(Path checkout) {
        if (!made) {
            Path here = DaemonLauncher.CHECKOUT;
            String script = here.resolve("packaging/runtime").toString();
            Command.run(BUILD, List.of(script, here.resolve(DIRECTORY).toString())).orThrow();
            Command.mustRun("sed", "-i", COMPILE_LESS, here.resolve(LAUNCHER).toString());
            made = true;
        }
        return checkout.resolve(LAUNCHER);
    }
}
