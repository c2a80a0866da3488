package org.pgwatchdog.database.rebuild;

/// Where the new files of a server come from, and what happens to the old ones.
public enum RebuildMethod {
    /// Takes a base backup beside the old files, which are kept.
    COPY,
    /// Deletes the old files, and then takes a base backup.
    DISCARD_AND_COPY,
    /// Runs the operator's command, which overwrites the old files.
    RESTORE,
    /// Deletes the old files, and then runs the operator's command.
    DISCARD_AND_RESTORE;

    public boolean usesCommand() {
        return this == RESTORE || this == DISCARD_AND_RESTORE;
    }
}
