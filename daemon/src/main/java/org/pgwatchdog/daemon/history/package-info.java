/// A node's events on disk: the files and the thread that writes them. This package does not interpret the events. If
/// the disk is full, slow or broken, only events on disk are lost.
///
/// `daemon.history` stores events on disk, with timestamps from a hybrid logical clock. `daemon.explain` merges the events of all
/// nodes into one timeline. The core never reads the history.
@NullMarked
package org.pgwatchdog.daemon.history;

import org.jspecify.annotations.NullMarked;
