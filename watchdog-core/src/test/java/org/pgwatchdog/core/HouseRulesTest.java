package org.pgwatchdog.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// The tidy test of the whole repository: method length, nullness, threads and file changes (CONTRIBUTING.md). It reads the sources of
/// all modules as text.
final class HouseRulesTest {
    private static final int METHOD_LINES_MAX = 70;

    private static final Pattern TYPE =
            Pattern.compile(
                    "^\\s*(?:(?:public|private|protected|static|final|sealed|abstract)\\s+)*(class|record|enum|interface)\\s.*");
    private static final Pattern METHOD =
            Pattern.compile(
                    "^(?: {4}| {8})(?!implements|return|throw|else|new|case|if|for|while|switch|try)[\\w<@].*");

    private static final Pattern VIRTUAL_THREAD = Pattern.compile("ofVirtual|VirtualThread");
    private static final Pattern OUTSIDE_THE_DAEMON =
            Pattern.compile("^(aws-standin|bench|itest)/|^tools/.*/(demo/|Terminal\\.java)");

    private static final Pattern FILE_CHANGE =
            Pattern.compile(
                    "\\bFiles\\s*(\\.|::)(write|newOutputStream|newBufferedWriter|move|copy|delete|create|set)"
                            + "|OpenOption\\.(WRITE|APPEND)|new (FileOutputStream|FileWriter|RandomAccessFile)"
                            + "|\\.(mkdirs?|renameTo|createNewFile)\\(|toFile\\(\\)\\.delete|Redirect\\.(to|appendTo)\\(");

    private static final Pattern MAY_CHANGE_FILES =
            Pattern.compile(
                    "^(aws-standin|bench|itest|simulator|test-runner)/|^tools/.*/demo/|/command/files/");

    /// The classes that change files without `DurableFiles`, with the number of such calls and the reason.
    private static final String DIRECT_FILE_CHANGES =
            """
            CommandRunner 1: the output of a program
            ConfigValidation 4: temporary files
            Configuration 6: temporary files
            ControlServer 4: a socket
            DataDirectory 4: empties and syncs standby.signal, and removes postmaster.pid
            DirectoryRegisters 4: a draft, which DurableFiles renames
            Disk 7: directory trees, which are synced as a whole
            DiskReserve 6: the part of DurableFiles for full disks
            DivergedWal 1: a hard link, which it syncs
            EventFile 1: a log, which it syncs
            FileTrees 1: directory trees, which are synced as a whole
            FirstSegment 1: pages of an open WAL segment, which it syncs
            FlightRecorder 2: a log, which it syncs
            IpcSocketFile 3: a socket
            LocalServer 3: temporary files
            PeriodFile 1: a modification time that may be lost
            PermitFile 2: valid only until the next boot
            PoolTrial 1: a temporary directory
            ProcessLock 1: a lock
            ProcessPriority 1: a file in /proc
            ProgramShell 1: the output of a program
            RestartMark 1: a file in /run
            RestartNote 2: valid only until the next boot
            RestoreCommand 1: temporary files
            ScratchDirectory 4: temporary files
            ServerLog 1: a log
            ServerShell 3: temporary files
            SplitRecord 1: the end of a WAL segment, which it syncs
            SpoolDirectory 3: messages between running processes
            StateDirectoryWatch 1: a temporary file
            VoteStore 1: overwrites and syncs one sector, because elections wait for it
            WalArchive 3: temporary files
            """;

    /// A search for a literal phrase, or any search in the message of an exception.
    private static final Pattern MESSAGE_SEARCH =
            Pattern.compile(
                    "\\.(contains|startsWith|endsWith|matches|indexOf|compile)\\(\\s*\"([^\"\\\\]|\\\\.)*?[a-z] [a-z]{2}"
                            + "|getMessage\\(\\)\\)?\\s*\\.(contains|startsWith|endsWith|matches|equals)");

    /// The classes that may search for phrases, and why the text is fixed.
    private static final String FIXED_TEXTS =
            """
            CrashRecovery FirewallCheck PgBasebackup PgRewind ProgramFailure RewindRefusal: the program runs in the C locale
            ConfigurationFiles ScratchDirectory StartupChecks: the same, and postgres gets lc_messages=C
            CollectedLog StartupProbe StuckShutdown: PostgreSQL translates neither its version nor process titles
            PoolEntrance: Pgpool-II has no translations, and no code for this error
            ErrorCodes Refusals Remedies SdkFaults ZoneJudge: the same holds for AWS and its SDK
            PrimaryHistory PromotionSummary: the events of earlier releases
            Confidential OwnerText PoolRules RolePasswords ServerRules: the syntax of a file or record
            Summary WrappedText: the names of commands
            HostLabels: it changes only the presentation of a message, and decides nothing
            """;

    /// Other programs translate their messages, and ours are reworded. This rule does not see a phrase that is in a constant.
    @Test
    void nothingDependsOnTheWordsOfAMessage() {
        assertThat(sources())
                .filteredOn(file ->
                        Checkout.ROOT
                                .relativize(file)
                                .toString()
                                .matches(
                                        "(?!aws-standin|bench|itest|simulator|test-runner)[^/]+/src/main/.*"))
                .filteredOn(file -> MESSAGE_SEARCH.matcher(Checkout.read(file)).find())
                .map(file -> file.toString().replaceAll(".*/|\\.java", ""))
                .as("use a type, an SQLSTATE or an exit code, or give the reason in FIXED_TEXTS")
                .isNotEmpty()
                .isSubsetOf(FIXED_TEXTS.replaceAll(":.*", "").split("\\s+", -1));
    }

    /// A plain write can leave an empty file after a power failure, and a plain rename or removal can be undone by it.
    @Test
    void filesAreChangedThroughDurableFiles() {
        List<String> found = new ArrayList<>();
        for (Path file : sources()) {
            String path = Checkout.ROOT.relativize(file).toString();
            if (path.contains("/src/main/") && !MAY_CHANGE_FILES.matcher(path).find()) {
                long calls = FILE_CHANGE.matcher(Checkout.read(file)).results().count();
                if (calls > 0) {
                    found.add(path.replaceAll(".*/|\\.java", "") + " " + calls);
                }
            }
        }
        assertThat(found)
                .as("use DurableFiles, or give the reason in DIRECT_FILE_CHANGES")
                .containsExactlyInAnyOrderElementsOf(
                        DIRECT_FILE_CHANGES.replaceAll(":.*", "").lines().toList());
    }

    @Test
    void methodsStaySmall() {
        List<String> offenders = new ArrayList<>();
        for (Path file : sources()) {
            offenders.addAll(longMethods(file));
        }
        assertThat(offenders).isEmpty();
    }

    /// NullAway looks only at packages that ask for it.
    @Test
    void nullnessIsCheckedInEveryPackage() {
        assertThat(sources())
                .filteredOn(file ->
                        file.toString().contains("/src/main/")
                                && file.endsWith("package-info.java"))
                .isNotEmpty()
                .allMatch(file -> Checkout.read(file).contains("NullMarked"));
    }

    /// A file access or a native call keeps the carrier of a virtual thread, so a few that hang stop all virtual threads of
    /// the process. The daemon uses `Task`, and virtual threads only for the requests to AWS (see `command.time`).
    @Test
    void theDaemonUsesVirtualThreadsOnlyForRequestsToAws() {
        assertThat(sources())
                .filteredOn(file -> file.toString().contains("/src/main/"))
                .filteredOn(file ->
                        !OUTSIDE_THE_DAEMON
                                .matcher(Checkout.ROOT.relativize(file).toString())
                                .find())
                .filteredOn(file -> VIRTUAL_THREAD.matcher(Checkout.read(file)).find())
                .map(file -> String.valueOf(file.getFileName()))
                .containsExactlyInAnyOrder(
                        "Task.java", "LimitedCall.java", "Contacts.java", "InstanceMetadata.java");
    }

    /// The test of the test: it sees the code at all.
    @Test
    void allModulesAreRead() {
        assertThat(sources()).hasSizeGreaterThan(100);
        assertThat(sources()).anyMatch(file -> file.startsWith(Checkout.ROOT.resolve("daemon")));
        assertThat(sources()).anyMatch(file -> file.startsWith(Checkout.ROOT.resolve("tools")));
    }

    /// Methods whose body, from the line with the opening brace to the brace in the same column, is too
    /// long. Relies on the formatter's indentation.
    private static List<String> longMethods(Path file) {
        List<String> found = new ArrayList<>();
        List<String> lines = Checkout.read(file).lines().toList();
        for (int start = 0; start < lines.size(); start++) {
            String line = lines.get(start);
            boolean opens =
                    line.endsWith("{")
                            && METHOD.matcher(line).matches()
                            && !TYPE.matcher(line).matches()
                            && !endsRecordHeader(lines, start);
            if (!opens || line.contains(" -> ") || line.contains("new ")) {
                continue;
            }
            int length = bodyLength(lines, start);
            if (length > METHOD_LINES_MAX) {
                found.add(file + ":" + (start + 1) + " has a method of " + length + " lines");
            }
        }
        return found;
    }

    /// Whether this is the last line of the components of a top-level record.
    private static boolean endsRecordHeader(List<String> lines, int index) {
        int first = index;
        while (first > 0 && lines.get(first).startsWith(" ".repeat(8))) {
            first--;
        }
        return first < index && lines.get(first).matches("(public )?record \\w+\\(");
    }

    private static int bodyLength(List<String> lines, int start) {
        String line = lines.get(start);
        String indent = line.substring(0, line.length() - line.stripLeading().length());
        for (int end = start + 1; end < lines.size(); end++) {
            if (lines.get(end).startsWith(indent + "}")) {
                return end - start - 1;
            }
        }
        return 0;
    }

    private static List<Path> sources() {
        return Checkout.files(".java").stream()
                .filter(file -> file.toString().contains("/src/"))
                .sorted()
                .toList();
    }
}
