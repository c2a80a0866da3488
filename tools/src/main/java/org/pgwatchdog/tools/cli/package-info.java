/// The commands of the program, except `run`. They read the configuration to find the daemon and talk to it over the
/// control socket. None of them takes part in the cluster.
@NullMarked
package org.pgwatchdog.tools.cli;

import org.jspecify.annotations.NullMarked;
