/// The witness store of two nodes: the places where its record can lie, and the driver that reads and writes it for the core.
///
/// In a cluster of two nodes, `Witness` provides the third vote. It applies a voter's rules to a record that `daemon.witness` stores
/// in S3 or in a directory (ADR 12).
@NullMarked
package org.pgwatchdog.daemon.witness;

import org.jspecify.annotations.NullMarked;
