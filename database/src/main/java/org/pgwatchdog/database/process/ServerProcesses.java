package org.pgwatchdog.database.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds the background processes of a server by their titles, which is also possible while it accepts no connections.
public record ServerProcesses(Postmaster postmaster) {
    /// What can follow the name of a background process. The title of a session has a database and a client there.
    private static final String ACTIVITY = "( (recovering|waiting|performing)\\b.*)?";

    /// Finds a background process.
    ///
    /// @param name `startup`, `checkpointer` or `walwriter`
    public Optional<ProcessHandle> find(String name) throws IOException {
        long pid = postmaster.pid();
        Pattern title = Pattern.compile("postgres: (.*: )?" + Pattern.quote(name) + ACTIVITY);
        try {
            // Background processes come before the sessions in this list.
            String children = Files.readString(ProcessStat.file(pid, "task/" + pid + "/children"));
            return Stream.of(children.split(" ", -1))
                    .filter(child -> !child.isBlank())
                    .flatMap(child -> ProcessHandle.of(Long.parseLong(child)).stream())
                    .filter(child -> title.matcher(WalReceivers.titleOf(child)).matches())
                    .findFirst();
        } catch (NoSuchFileException _) {
            return Optional.empty(); // The postmaster has exited.
        }
    }
}
