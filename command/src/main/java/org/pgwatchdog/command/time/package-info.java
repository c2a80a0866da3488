/// Time limits and waiting, for all modules that have threads.
///
/// | class | for |
/// |---|---|
/// | [TimeLimit] | several steps that share one limit |
/// | [Waits] | a pause, a condition, an answer, or the end of a thread |
/// | [Task] | work that may hang, or several pieces of it at once |
/// | [Workers] | noticing that such work gets no thread |
/// | [PeriodicWatch] | looking at something again and again |
///
/// An interrupt ends a wait and stays set; nothing here throws `InterruptedException`. Time is that of
/// `System.nanoTime`.
@NullMarked
package org.pgwatchdog.command.time;

import org.jspecify.annotations.NullMarked;
