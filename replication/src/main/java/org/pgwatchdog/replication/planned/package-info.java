/// The preparation of planned commands, which runs in the operator's process while clients still write.
///
/// `replication.planned.Preparation` runs in the operator's process and changes no role, so ending that process cancels the command.
/// The leader's `SwitchoverCheck` answers its checks and repeats them in `Switchover`. `LongRequests` waits for another node while
/// its reports show progress, and `SwitchoverProgress` does the same for the core and the bridge.
@NullMarked
package org.pgwatchdog.replication.planned;

import org.jspecify.annotations.NullMarked;
