/// The checks of `pgwatchdog doctor` for this host and the servers it needs: files, programs, rights, ports, peers, the
/// local pgpool and its backends. Changes nothing.
@NullMarked
package org.pgwatchdog.tools.doctor.host;

import org.jspecify.annotations.NullMarked;
