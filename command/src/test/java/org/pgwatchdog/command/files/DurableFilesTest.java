package org.pgwatchdog.command.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.pgwatchdog.command.files.FileMetadata.PRIVATE;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.command.Account;

/// Links, metadata and errors. `SetupPowerFailureIT` tests a power failure.
class DurableFilesTest {
    private static final byte[] NEW = "new".getBytes(UTF_8);

    @TempDir Path directory;
    private Path file;
    private Path other;

    @BeforeEach
    void createFile() throws IOException {
        file = Files.writeString(directory.resolve("file"), "the old text");
        other = directory.resolve("other");
    }

    @AfterEach
    void noTemporaryFileRemains() {
        assertThat(directory).isDirectoryNotContaining("glob:**" + DurableFiles.PART);
    }

    @Test
    void editReachesAllLinksAndOpenDescriptors() throws Exception {
        sh("ln -s file other; ln file hard; touch file.pgwatchdog-part file.old.pgwatchdog-part");
        try (var open = Files.newInputStream(file)) {
            DurableFiles.edit(other, NEW, PRIVATE);
            assertThat(open).hasBinaryContent(NEW);
        }
        assertThat(other).isSymbolicLink().hasBinaryContent(NEW);
        assertThat(Files.isSameFile(file, directory.resolve("hard"))).isTrue();
    }

    @Test
    void editCreatesTheTargetOfALinkAndRefusesALoop() throws Exception {
        sh("rm file; ln -s file other; ln -s loop loop");
        DurableFiles.edit(other, NEW, PRIVATE);
        assertThat(sh("stat -c %a file; cat file")).isEqualTo("600\nnew");
        assertThatThrownBy(() -> DurableFiles.edit(directory.resolve("loop"), NEW, PRIVATE))
                .isInstanceOf(FileSystemLoopException.class);
    }

    @Test
    void editWritesToAPipe() throws Exception {
        sh("mkfifo other");
        Process reader = start("timeout", "60", "cat", "other");
        DurableFiles.edit(other, NEW, PRIVATE);
        assertThat(reader.getInputStream()).hasBinaryContent(NEW);
        sh("test -p other");
    }

    @Test
    void createAndReplaceFollowNoLink() throws Exception {
        sh("ln -s file other; ln -s file other.pgwatchdog-part");
        assertThatThrownBy(() -> DurableFiles.create(other, NEW, PRIVATE))
                .isInstanceOf(FileAlreadyExistsException.class);
        DurableFiles.replace(other, NEW, PRIVATE.orKeptFrom(other));
        assertThat(sh("stat -c %a other; cat other")).isEqualTo("600\nnew");
        assertThat(file).hasContent("the old text");
    }

    @ParameterizedTest
    @ValueSource(strings = {"setfacl -m u:daemon:rw file", "setfacl -d -m u:daemon:rw ."})
    void metadataIsKept(String acl) throws Exception {
        requireRoot();
        Files.setAttribute(file, "user:origin", NEW);
        String before =
                sh(
                        "chown 12:34 file; chmod 640 file; touch -d 2020-01-01 file; "
                                + acl
                                + "; getfacl file");

        DurableFiles.copy(file, other);
        assertThat(Files.getLastModifiedTime(other)).isEqualTo(Files.getLastModifiedTime(file));
        DurableFiles.rename(other, file);
        DurableFiles.edit(file, NEW, PRIVATE);
        DurableFiles.replace(file, NEW, FileMetadata.ownedBy(12, 0600).orKeptFrom(file));

        assertThat(sh("getfacl file")).isEqualTo(before);
        assertThat(Files.getAttribute(file, "user:origin")).isEqualTo(NEW);
    }

    @ParameterizedTest
    @ValueSource(strings = {"chmod 755 .; chown nobody file", "chown nobody .; chmod 666 file"})
    void aWritableFileIsEditedEvenIfItCannotBeReplaced(String permissions) throws Exception {
        requireRoot();
        String before = sh(permissions + "; stat -c %u:%g:%a file");
        assertThat(editAsNobody()).hasBinaryContent(NEW);
        assertThat(sh("stat -c %u:%g:%a file")).isEqualTo(before);
    }

    @Test
    void aReadOnlyFileIsNotEdited() throws Exception {
        requireRoot();
        sh("chown nobody . file; chmod 444 file");
        assertThatThrownBy(this::editAsNobody).isInstanceOf(AccessDeniedException.class);
    }

    @Test
    void anotherUsersLinkInASharedDirectoryIsRefused() throws Exception {
        requireRoot();
        sh("chmod 1777 .; ln -s file other; chown -h nobody other");
        assertThatThrownBy(() -> DurableFiles.edit(other, NEW, PRIVATE))
                .isInstanceOf(AccessDeniedException.class);
    }

    @Test
    void aMountedFileIsEdited() throws Exception {
        Process namespace = mount("touch other; mount --bind file other");
        try {
            DurableFiles.edit(Path.of("/proc/" + namespace.pid() + "/cwd/other"), NEW, PRIVATE);
            assertThat(file).hasBinaryContent(NEW);
        } finally {
            namespace.destroy();
        }
    }

    /// With 16 kB, there is room for the substitute, but the original cannot grow.
    @ParameterizedTest
    @ValueSource(strings = {"4k", "16k"})
    void aFullDiskLeavesTheOldContent(String size) throws Exception {
        Process namespace =
                mount("mkdir disk; mount -t tmpfs -o size=" + size + " small disk; cp file disk");
        try {
            Path full = Path.of("/proc/" + namespace.pid() + "/cwd/disk/file");
            assertThatThrownBy(() -> DurableFiles.edit(full, new byte[10_000], PRIVATE))
                    .isInstanceOf(IOException.class);
            assertThatThrownBy(() -> DurableFiles.replace(full, new byte[20_000], PRIVATE))
                    .isInstanceOf(IOException.class);
            assertThat(full).hasSameBinaryContentAs(file);
            assertThat(full.getParent()).isDirectoryNotContaining("glob:**" + DurableFiles.PART);

            DurableFiles.edit(full, NEW, PRIVATE);
            assertThat(full).hasBinaryContent(NEW);
        } finally {
            namespace.destroy();
        }
    }

    @Test
    void concurrentWritersLeaveACompleteFile() throws Exception {
        Callable<byte[]> write =
                () -> {
                    DurableFiles.replace(file, NEW, PRIVATE);
                    return Files.readAllBytes(file);
                };
        try (var threads = Executors.newFixedThreadPool(4)) {
            for (var result : threads.invokeAll(Stream.generate(() -> write).limit(20).toList())) {
                assertThat(result.get()).isEqualTo(NEW);
            }
        }
    }

    private Path editAsNobody() throws IOException {
        return Account.named("nobody")
                .orElseThrow()
                .call(() -> {
                    DurableFiles.edit(file, NEW, PRIVATE);
                    return file;
                });
    }

    private static void requireRoot() {
        assumeTrue(Account.isProcessRoot() || Boolean.getBoolean("itest.required"), "needs root");
    }

    /// Runs the commands in a mount namespace, which lasts as long as the returned process.
    private Process mount(String commands) throws IOException {
        Process namespace =
                start("unshare", "-rm", "sh", "-ec", commands + "; echo mounted; read _");
        String answer = namespace.inputReader(UTF_8).readLine();
        assumeTrue(
                "mounted".equals(answer) || Boolean.getBoolean("itest.required"),
                "needs a mount namespace: " + answer);
        assertThat(answer).isEqualTo("mounted");
        return namespace;
    }

    private String sh(String script) throws IOException, InterruptedException {
        Process shell = start("sh", "-ec", script);
        String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
        assertThat(shell.waitFor()).as(output).isZero();
        return output;
    }

    private Process start(String... words) throws IOException {
        return new ProcessBuilder(words)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
    }
}
