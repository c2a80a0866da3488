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
///
/// Threads communicate through queues and immutable values, and a driver answers the core with an event. Code that may block uses the
/// classes of `command.time`: `TimeLimit` for steps that share a limit, `Waits` for a condition, an answer or a thread's end, `Task`
/// for work that may hang or runs side by side.
///
/// A file access or a native call can hang in the kernel, where no interrupt reaches it. On a virtual thread it would also keep one
/// of the few carrier threads, so `HouseRulesTest` allows virtual threads only for the requests to AWS. `Task` limits the threads
/// that hang under one name: use `Task.start` if the caller waits with a time limit, `Task.tryRun` for background work that can be
/// requested again and again, and `Task.run` for background work that cannot accumulate.
@NullMarked
package org.pgwatchdog.command.time;

import org.jspecify.annotations.NullMarked;
