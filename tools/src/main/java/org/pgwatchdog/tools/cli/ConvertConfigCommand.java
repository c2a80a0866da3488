package org.pgwatchdog.tools.cli;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.bridge.conf.ConfConversion;
import org.pgwatchdog.bridge.conf.ConfProblem;
import org.pgwatchdog.bridge.conf.ConversionResult;
import org.pgwatchdog.bridge.conf.OldRelease;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.files.FileMetadata;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pgwatchdog convert-config`.
@Command(
        name = "convert-config",
        description = {
            "Converts a pgpool.conf of Pgpool-II 3.2 to 4.1 to the format of 4.2 and later.",
            "With --from 4.2, it explicitly sets the defaults of 4.2 that changed in 4.3.",
            "Comments, the order of lines and all other settings are preserved. Each change is"
                    + " reported on standard error.",
            "All nodes must use the same numbering, so convert each node's file with that node's"
                    + " own --node-id.",
            "Exit codes: 0 success, 1 the result was not written or is not usable yet, 2 OLD"
                    + " cannot be converted."
        },
        footer = {
            "  pgwatchdog convert-config /etc/pgpool2/pgpool.conf > pgpool-4.conf",
            "  pgwatchdog convert-config pgpool.conf -o pgpool-4.conf --node-id 1"
        })
final class ConvertConfigCommand extends BaseCommand {
    @Parameters(
            paramLabel = "OLD",
            description = "The configuration file to convert. It is not modified.")
    private @Nullable Path old;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description = "The output file, which must not exist. Default: standard output.")
    private @Nullable Path output;

    @Option(
            names = "--node-id",
            paramLabel = "N",
            defaultValue = "0",
            description =
                    "The ID of the node that OLD belongs to. The other nodes get the remaining IDs"
                            + " in the order in which they are listed. Default: ${DEFAULT-VALUE}.")
    private int nodeId;

    @Option(
            names = "--from",
            paramLabel = "RELEASE",
            description =
                    "The Pgpool-II release that OLD was written for, 3.2 to 4.2; default: detected"
                            + " from its parameters. Defaults that have changed since that release"
                            + " are set explicitly.")
    private String release = "";

    @Override
    public Integer call() throws Exception {
        Path file = Objects.requireNonNull(old);
        Optional<OldRelease> from = OldRelease.parse(release);
        if (from.isEmpty() && !release.isEmpty()) {
            throw new BadConfiguration(
                    "pgwatchdog: --from " + release + " is not a release from 3.2 to 4.2");
        }
        return switch (ConfConversion.convert(file, nodeId, from)) {
            case ConversionResult.Refused(List<ConfProblem> problems) ->
                    throw new BadConfiguration(problems.stream().map(Object::toString).toList());
            case ConversionResult.Converted converted -> {
                byte[] content = converted.content().getBytes(StandardCharsets.ISO_8859_1);
                if (output == null) {
                    print(content);
                } else {
                    write(file, output, content);
                }
                tell(file, converted);
                yield output == null ? 0 : check(output);
            }
        };
    }

    /// Prints what was changed and what the operator must still do.
    private void tell(Path file, ConversionResult.Converted converted) {
        converted.changes().forEach(change -> printMessage(change.toString()));
        if (converted.release() == OldRelease.V4_2) {
            printMessage(
                    file
                            + ": now has the same meaning for 4.2, for later releases and for pgwatchdog");
            return;
        }
        printMessage(
                file
                        + ": converted from the parameter names of "
                        + converted.release()
                        + (release.isEmpty() ? " (if it is another release, specify --from)" : "")
                        + "; the nodes are "
                        + ConfConversion.numbered(converted.nodes())
                        + "; these numbers must be the same on all nodes");
        printMessage(
                file
                        + ": write "
                        + nodeId
                        + " into the file pgpool_node_id in the directory of the new file, or specify --node-id "
                        + nodeId);
    }

    /// Returns 0 if the new file is usable. Any remaining problem was there before the conversion, or has no equivalent
    /// in 4.x.
    private int check(Path written) {
        return switch (WatchdogSettings.load(List.of(written), OptionalInt.of(nodeId))) {
            case SettingsResult.Loaded _ -> 0;
            case SettingsResult.Invalid(List<ConfProblem> problems) -> {
                problems.forEach(problem -> printMessage(problem.toString()));
                printMessage(
                        written
                                + " was written, but is not usable yet: correct the lines listed above");
                yield Commands.FAILED;
            }
        };
    }

    private void print(byte[] content) throws IOException {
        var out = commandLine().getOut();
        try {
            out.print(StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(content)));
        } catch (CharacterCodingException notUtf8) {
            throw new IOException(
                    "the file contains text that is not UTF-8; specify -o FILE to preserve its bytes",
                    notUtf8);
        }
        out.flush();
        if (out.checkError()) {
            throw new IOException("standard output cannot be written");
        }
    }

    /// Writes a new file with the permissions of the old one, because it may contain passwords.
    private static void write(Path old, Path file, byte[] content) throws IOException {
        var metadata = FileMetadata.underUmask(FileMetadata.like(old).mode());
        try {
            DurableFiles.create(file, content, metadata);
        } catch (FileAlreadyExistsException _) {
            throw new IOException(
                    file + " already exists; remove it, or specify another name with -o");
        } catch (IOException failed) {
            throw new IOException(
                    file + " cannot be written: " + failed.getClass().getSimpleName(), failed);
        }
    }
}
