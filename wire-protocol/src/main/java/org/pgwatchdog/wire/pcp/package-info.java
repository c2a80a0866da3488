/// Frames, authentication and codecs of pgpool's management protocol PCP, releases 4.3 to 4.7, for a client of pgpool
/// and for a server of the native `pcp_*` tools (docs/development/protocol/pcp.md). Does not carry requests out; no sockets, no
/// clocks.
@NullMarked
package org.pgwatchdog.wire.pcp;

import org.jspecify.annotations.NullMarked;
