package org.pgwatchdog.daemon.witness;

import java.io.IOException;
import java.util.Optional;

/// Short texts by name, each of which changes only by comparison. Thread-safe; calls block.
///
/// A text has up to 250 letters, digits and `.,=-`, and no text is ever written twice.
interface Registers extends AutoCloseable {
    /// A text, and the version that names it.
    record Value(String version, String text) {}

    /// The text of a register, or an earlier one of it; empty if it has none.
    Optional<Value> read(String name) throws IOException;

    /// Replaces the text in one step, if the register still has this version.
    ///
    /// @param version empty if it must have no text
    /// @return the new version; empty if the register had another one. It may also be empty although the text was replaced.
    Optional<String> replace(String name, Optional<String> version, String text) throws IOException;

    /// The same registers with another notation for the condition of a write, for a store that does not understand this one.
    /// Both share their resources.
    default Optional<Registers> alternative() {
        return Optional.empty();
    }

    @Override
    default void close() {}
}
