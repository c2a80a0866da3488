package org.pgwatchdog.tools.cli;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The option that names this node's network interface.
final class InterfaceOption {
    @Option(
            names = "--eni",
            paramLabel = "ENI",
            description =
                    "Network interface; default: the configured interface, or else this instance's"
                            + " interface.")
    private @Nullable String eni;

    /// The option's value; empty if the interface must be determined.
    String id() throws BadConfiguration {
        return eni == null ? "" : ArgumentFormats.INTERFACE.check("--eni", eni);
    }
}
