package org.pgwatchdog.database.startup;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.configuration.TrialConfiguration;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.wal.WalFiles;

/// The checks that PostgreSQL's startup process makes when it loads the state in the data directory. The layout of these files is the
/// same from PostgreSQL 12 to 19, as far as it is read here.
record StoredStateChecks(DataDirectory data, TrialConfiguration trial) {
    /// The offsets in a slot's file `state`, after its header and name (`ReplicationSlotOnDisk`).
    private static final int SLOT_DATABASE = 80;

    private static final int SLOT_PERSISTENCY = 84;

    /// `replorigin_checkpoint` has entries of this size, between a magic number and a checksum of four bytes each.
    private static final int ORIGIN_BYTES = 16;

    private static final int OWN_LIMIT_OF_ORIGINS_SINCE = 18;

    /// Since this release, a logical slot also works with `wal_level = replica`.
    private static final int LOGICAL_ON_DEMAND_SINCE = 19;

    private record Slot(String name, boolean logical) {}

    /// Why the server would not start; empty if the configuration fits the files.
    Optional<String> startupError() throws IOException {
        List<Slot> slots = persistentSlots();
        Optional<Slot> logical = slots.stream().filter(Slot::logical).findFirst();
        if (logical.isPresent()
                && data.version() < LOGICAL_ON_DEMAND_SINCE
                && !trial.value("wal_level").orElse("logical").equals("logical")) {
            return Optional.of(
                    "the logical replication slot \""
                            + logical.get().name()
                            + "\" requires wal_level = logical");
        }
        String originLimit =
                data.version() < OWN_LIMIT_OF_ORIGINS_SINCE
                        ? "max_replication_slots"
                        : "max_active_replication_origins";
        long origins =
                data.path().resolve("pg_logical/replorigin_checkpoint").toFile().length()
                        / ORIGIN_BYTES;
        return Stream.of(
                        exceeded("max_replication_slots", slots.size(), "replication slots"),
                        exceeded(originLimit, origins, "replication origins"),
                        exceeded(
                                "max_prepared_transactions",
                                entries("pg_twophase").size(),
                                "prepared transactions"))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private Optional<String> exceeded(String limit, long count, String things) throws IOException {
        if (count == 0) {
            return Optional.empty();
        }
        return trial.value(limit)
                .filter(value -> StartupChecks.number(value) < count)
                .map(_ -> limit + " must be at least " + count + " for the existing " + things);
    }

    private List<Slot> persistentSlots() throws IOException {
        List<Slot> slots = new ArrayList<>();
        for (Path directory : entries("pg_replslot")) {
            try (FileChannel file = FileChannel.open(directory.resolve("state"))) {
                ByteBuffer state = WalFiles.read(file, 0, SLOT_PERSISTENCY + Integer.BYTES);
                if (state.getInt(SLOT_PERSISTENCY) == 0) {
                    slots.add(new Slot(Disk.name(directory), state.getInt(SLOT_DATABASE) != 0));
                }
            } catch (NoSuchFileException _) {
                // The slot is being dropped.
            }
        }
        return slots;
    }

    private List<Path> entries(String directory) throws IOException {
        return Disk.list(data.path().resolve(directory), entry -> !Disk.name(entry).contains("."));
    }
}
