/// Runs external commands with a time limit, reads what they print, and kills them with all processes that they started
/// when the time is over. [Account] lets root do such work, and work with files, as another user.
///
/// Does not depend on the purpose of the commands, nor on any other module. All methods block, have a time limit and
/// are meant to be called from a worker thread. Failures are values ([CommandOutcome]), not exceptions. System
/// calls go through the foreign function interface: run Java with `--enable-native-access`.
@NullMarked
package org.pgwatchdog.command;

import org.jspecify.annotations.NullMarked;
