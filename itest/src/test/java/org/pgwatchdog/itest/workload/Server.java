package org.pgwatchdog.itest.workload;

import java.util.List;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.systemd.SystemdHost;

/// One database of the PostgreSQL server on a host, as its superuser reaches it.
record Server(SystemdHost host, String database) {
    /// Runs statements, which must succeed, and returns their rows.
    String query(String statements) {
        return run("psql", "-XAtq", "-c", statements).orThrow().output().strip();
    }

    /// Runs a client program. Debian's wrapper would use four times as much CPU time as psql, and not every release has one for pg_amcheck.
    Command run(String program, String... arguments) {
        String script =
                "cd /; for file in /usr/lib/postgresql/*/bin/$0; do exec \"$file\" \"$@\"; done";
        String[] words =
                Command.joined(
                                List.of("sh", "-c", script, program, "-d", database),
                                List.of(arguments))
                        .toArray(String[]::new);
        return host.runAs("postgres", words);
    }
}
