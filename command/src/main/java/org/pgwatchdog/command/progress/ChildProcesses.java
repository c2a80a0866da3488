package org.pgwatchdog.command.progress;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/// Lists the children of a process for checks that are repeated often. [ProcessHandle#children] would read a file of every process
/// on the host each time.
///
/// The kernel can omit a child while another one exits (`proc_tid_children(5)`), so do not rely on a single result to be complete.
public final class ChildProcesses {
    private ChildProcesses() {}

    /// Returns the children, or none if the process has exited.
    public static Stream<ProcessHandle> of(ProcessHandle parent) {
        var pids = new StringBuilder();
        Path tasks = Path.of("/proc", Long.toString(parent.pid()), "task");
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(tasks)) {
            for (Path thread : threads) {
                pids.append(Files.readString(thread.resolve("children"))).append(' ');
            }
        } catch (IOException | DirectoryIteratorException _) {
            // A thread has exited, or the kernel has no such files.
            return parent.isAlive() ? parent.children() : Stream.empty();
        }
        return Stream.of(pids.toString().split(" ", -1))
                .filter(pid -> !pid.isBlank())
                .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream());
    }

    /// Returns the children, their children, and so on.
    public static Stream<ProcessHandle> descendantsOf(ProcessHandle parent) {
        return of(parent).flatMap(child -> Stream.concat(Stream.of(child), descendantsOf(child)));
    }
}
