package org.pgwatchdog.replication;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.pgwatchdog.command.shell.ShellWord;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.rules.HostFinding;

/// Finds the changes to a server's files that do not disturb its open sessions, and therefore go unnoticed. Reads files.
final class ServerFileFindings {
    private ServerFileFindings() {}

    static List<HostFinding> of(int backend, DataDirectory data) throws IOException {
        List<HostFinding> found = new ArrayList<>();
        data.unreadableSettings()
                .ifPresent(file ->
                        found.add(
                                FindingKind.DISK_BROKEN.onBackend(
                                        backend,
                                        "backend %d may not read %s, so its replication cannot be managed"
                                                .formatted(backend, file),
                                        "give that file to the owner of the data directory, with the mode 0600")));
        if (data.hasInvalidPermissions()) {
            found.add(
                    FindingKind.WOULD_NOT_RESTART.onBackend(
                            backend,
                            "backend "
                                    + backend
                                    + " would not start again, because the permissions of its data directory are neither 0700 nor 0750",
                            "on its host, run: chmod g-w,o= "
                                    + ShellWord.of(data.path().toString())));
        }
        data.missingSocket()
                .ifPresent(socket ->
                        found.add(
                                FindingKind.SOCKET_MISSING.onBackend(
                                        backend,
                                        "backend "
                                                + backend
                                                + " is running, but its socket "
                                                + socket
                                                + " has been removed, so it cannot be administered locally",
                                        "restart it with: pgwatchdog database restart")));
        return found;
    }
}
