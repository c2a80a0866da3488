package org.pgwatchdog.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AccountTest {
    private final Account user = Account.named("nobody").orElseThrow();

    @TempDir Path directory;
    private Path theirs;
    private Path roots;

    @BeforeEach
    void makeDirectories() throws IOException {
        assumeTrue(Account.isProcessRoot(), "only root can become another user");
        Files.setAttribute(directory, "unix:mode", 0755);
        theirs = directory("theirs", user.uid(), 0755);
        roots = directory("roots", 0, 0755);
    }

    @Test
    void usersAreFoundByNameAndByTheirFiles() throws IOException {
        assertThat(Account.owning(theirs)).contains(user);
        assertThat(Account.owning(roots).orElseThrow().name()).isEqualTo("root");
        assertThat(Account.named("no such user")).isEmpty();
    }

    @Test
    void aLinkDoesNotLeadTheWorkToAFileOfRoot() throws IOException {
        Path file = Files.writeString(roots.resolve("file"), "root's");
        Path link = Files.createSymbolicLink(theirs.resolve("link"), file);
        List<String> before = identity();

        assertThatThrownBy(() -> user.call(() -> Files.writeString(link, "changed")))
                .isInstanceOf(AccessDeniedException.class);

        assertThat(file).hasContent("root's");
        assertThat(identity()).isEqualTo(before);
        assertThat(System.getProperty("user.name")).isEqualTo("root");
    }

    @Test
    void programsHaveNoWayBackToRoot() throws IOException {
        CommandLine show =
                CommandLine.shell(
                        "show", "echo $USER $PWD; grep -E '^(Uid|CapPrm)' /proc/$$/status; id -G");
        Account.Work<String, IOException> run =
                () -> new CommandRunner().runQuietly(show, Duration.ofSeconds(60)).printed();
        // This also loads the classes, which the user may not be able to read.
        assertThat(run.call()).contains("Uid:\t0\t0\t0\t0");

        assertThat(user.call(run).lines())
                .containsExactly(
                        "nobody /",
                        "Uid:" + ("\t" + user.uid()).repeat(4),
                        "CapPrm:\t0000000000000000",
                        Integer.toString(user.gid()));
    }

    @Test
    void workCannotSwitchToAThirdUser() throws IOException {
        Account root = Account.named("root").orElseThrow();
        Account other = Account.named("daemon").orElseThrow();

        assertThat(user.call(() -> other.call(() -> root.call(AccountTest::identity))))
                .contains("Uid:\t%1$d\t%1$d\t0\t%1$d".formatted(user.uid()));
    }

    /// The Java machine handles SIGQUIT by letting its effective user attach.
    @Test
    void sigquitIsNotHandledDuringTheWork() throws IOException {
        assertThat(user.call(AccountTest::handlesSigquit)).isFalse();
        assertThat(handlesSigquit()).isTrue();
    }

    @Test
    void aPathCanBeRedirectedByTheOwnerOfAnyDirectoryOnTheWay() throws IOException {
        Path inner = directory("theirs/inner", 0, 0755);
        Files.createSymbolicLink(roots.resolve("in"), Path.of("../theirs/inner"));
        Files.createSymbolicLink(theirs.resolve("back"), roots);
        Files.createSymbolicLink(roots.resolve("through"), theirs.resolve("back"));
        Files.createSymbolicLink(directory.resolve("safe"), roots);

        assertThat(user.canRedirect(inner.resolve("file"))).isTrue();
        assertThat(user.canRedirect(roots.resolve("in/file"))).isTrue();
        assertThat(user.canRedirect(roots.resolve("through/file"))).isTrue();
        assertThat(user.canRedirect(directory.resolve("safe/missing/file"))).isFalse();
        assertThat(user.canRedirect(theirs)).isFalse();
        assertThat(user.canChange(theirs)).isTrue();
        assertThat(user.canChange(roots)).isFalse();
    }

    @Test
    void sharedDirectoriesCountUnlessTheStickyBitProtectsTheEntry() throws IOException {
        Path group = directory("group", 0, 0775);
        Files.setAttribute(group, "unix:gid", user.gid());
        Path sticky = directory("sticky", 0, 01777);

        assertThat(user.canRedirect(Files.createFile(group.resolve("file")))).isTrue();
        assertThat(user.canRedirect(Files.createFile(sticky.resolve("file")))).isFalse();
        assertThat(user.canRedirect(sticky.resolve("missing"))).isTrue();
    }

    @Test
    void aLoopOfLinksIsAnError() throws IOException {
        Path loop = Files.createSymbolicLink(roots.resolve("loop"), Path.of("loop"));

        assertThatThrownBy(() -> user.canRedirect(loop))
                .isInstanceOf(FileSystemLoopException.class);
    }

    private Path directory(String name, int uid, int mode) throws IOException {
        Path made = Files.createDirectory(directory.resolve(name));
        return Files.setAttribute(Files.setAttribute(made, "unix:uid", uid), "unix:mode", mode);
    }

    private static List<String> identity() throws IOException {
        return status("Uid|Gid|Groups|CapEff");
    }

    private static boolean handlesSigquit() throws IOException {
        return (Long.parseUnsignedLong(status("SigCgt").getFirst().substring(8), 16) & 4) != 0;
    }

    private static List<String> status(String names) throws IOException {
        return Files.readAllLines(Path.of("/proc/self/status")).stream()
                .filter(line -> line.matches("(" + names + "):.*"))
                .toList();
    }
}
