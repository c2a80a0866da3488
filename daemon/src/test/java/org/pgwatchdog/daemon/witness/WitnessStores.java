package org.pgwatchdog.daemon.witness;

import java.nio.file.Path;

/// Witness stores for the tests of other packages.
public final class WitnessStores {
    private WitnessStores() {}

    public static WitnessStore inDirectory(Path directory) {
        return new WitnessStore(
                () -> new DirectoryRegisters(directory), "trial", new RecordText("0"));
    }
}
