package org.pgwatchdog.simulator;

/// The number that determines everything in one run.
///
/// Each part of the simulation derives its own generator by a label, so that an additional draw in one part does not
/// change the others.
record Seed(long value) {
    static final long FNV_OFFSET = 0xcbf29ce484222325L;
    static final long FNV_PRIME = 0x100000001b3L;

    /// The generator for the part named `label`.
    Prng derive(String label) {
        long hash = FNV_OFFSET;
        for (int index = 0; index < label.length(); index++) {
            hash = (hash ^ label.charAt(index)) * FNV_PRIME;
        }
        return new Prng(Prng.mix(value) ^ hash);
    }
}
