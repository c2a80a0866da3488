package org.pgwatchdog.daemon.witness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.pgwatchdog.command.files.DurableFiles;

/// Registers in a shared directory. Each is a subdirectory with one empty file, whose *name* is the text.
///
/// `rename(2)` is the comparison: it fails if the old name is gone, and of two that race only one finds it. So there is no lock
/// that a dead host could keep. The first text comes with its subdirectory, which `rename(2)` puts in place only if there is no
/// other or an empty one.
///
/// @param root exists already; it is never created, because that would hide a missing mount
record DirectoryRegisters(Path root) implements Registers {
    /// A listing during a rename may show both names or none, so it is repeated up to this many times.
    private static final int LISTINGS_MAX = 3;

    @Override
    public Optional<Value> read(String name) throws IOException {
        List<String> texts = List.of();
        for (int listing = 0; listing < LISTINGS_MAX && texts.size() != 1; listing++) {
            texts = list(root.resolve(name));
        }
        if (texts.size() > 1) {
            throw new IOException(root.resolve(name) + " holds more than one file");
        }
        return texts.stream().findFirst().map(text -> new Value(text, text));
    }

    private List<String> list(Path register) throws IOException {
        try (Stream<Path> files = Files.list(register)) {
            return files.map(file -> String.valueOf(file.getFileName())).limit(2).toList();
        } catch (NoSuchFileException none) {
            if (!Files.isDirectory(root)) {
                throw new IOException("there is no such directory", none);
            }
            return List.of();
        } catch (UncheckedIOException broken) {
            throw new IOException(broken.getMessage(), broken);
        }
    }

    @Override
    public Optional<String> replace(String name, Optional<String> version, String text)
            throws IOException {
        Path register = root.resolve(name);
        if (version.isEmpty()) {
            return create(register, text) ? Optional.of(text) : Optional.empty();
        }
        try {
            DurableFiles.rename(register.resolve(version.get()), register.resolve(text));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
        return Optional.of(text);
    }

    private boolean create(Path register, String text) throws IOException {
        Path draft = Files.createDirectory(root.resolve(".new-" + UUID.randomUUID()));
        try {
            Files.createFile(draft.resolve(text));
            DurableFiles.sync(draft);
            DurableFiles.rename(draft, register);
        } catch (FileSystemException refused) {
            if (list(register).isEmpty()) {
                throw refused;
            }
            return false;
        } finally {
            Files.deleteIfExists(draft.resolve(text));
            Files.deleteIfExists(draft);
        }
        return true;
    }
}
