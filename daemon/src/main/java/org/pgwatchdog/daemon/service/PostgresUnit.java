package org.pgwatchdog.daemon.service;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.database.DebianCluster;

/// Finds the systemd unit that starts the PostgreSQL server of a data directory.
public final class PostgresUnit {
    static final List<String> DIRECTORIES =
            List.of("etc/systemd/system", "usr/lib/systemd/system", "lib/systemd/system");

    /// A unit of the system. Users can choose the names of their own units, which are in `user.slice`.
    private static final Pattern GROUP =
            Pattern.compile(
                    "^[^:]*:[^:]*:(?!/user\\.slice/)\\S*?/(?!pgwatchdog)([^/\\s]*postgres[^/\\s]*\\.service)(?:/|\\s*$)",
                    Pattern.MULTILINE);

    /// The user postgres can name a Debian cluster, and the name becomes part of a file name and of commands for root.
    private static final Pattern NAME = Pattern.compile("\\w[\\w:.@-]*");

    /// A larger file is read only in part.
    private static final int FILE_BYTES_MAX = 1 << 20;

    private final Path root;
    private final Path data;

    private PostgresUnit(Path root, Path data) {
        this.root = root;
        this.data = data;
    }

    /// The unit's name with `.service`; empty if there is none, or if it does not say what it starts.
    ///
    /// @param root the directory of the host's files, `/` for this host
    /// @param data the data directory as the server sees it
    public static Optional<String> of(Path root, Path data) {
        PostgresUnit search = new PostgresUnit(root, data);
        return search.ofProcess()
                .or(search::ofDebian)
                .or(search::ofRedHat)
                .filter(NAME.asMatchPredicate());
    }

    private Optional<String> ofProcess() {
        return read(data.toString().substring(1) + "/postmaster.pid")
                .flatMap(text -> text.lines().findFirst())
                .map(String::strip)
                .filter(pid -> pid.matches("[0-9]{1,10}") && worksInData(pid))
                .flatMap(pid -> read("proc/" + pid + "/cgroup"))
                .map(GROUP::matcher)
                .filter(Matcher::find)
                .map(found -> found.group(1));
    }

    /// `postmaster.pid` may be out of date, or name a process of another service.
    private boolean worksInData(String pid) {
        try {
            return Files.isSameFile(
                    root.resolve("proc/" + pid + "/cwd"),
                    root.resolve(data.toString().substring(1)));
        } catch (IOException _) {
            return false;
        }
    }

    private Optional<String> ofDebian() {
        try {
            return DebianCluster.withData(root, data).stream().findFirst().map(DebianCluster::unit);
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// Those for RHEL have a unit for each version, with the data directory in its environment.
    private Optional<String> ofRedHat() {
        for (String directory : DIRECTORIES) {
            for (Path unit : list(root.resolve(directory), "postgresql*.service")) {
                if (namesData(directory + "/" + unit.getFileName())) {
                    return Optional.of(unit.getFileName().toString());
                }
            }
        }
        return Optional.empty();
    }

    private boolean namesData(String file) {
        Pattern line =
                Pattern.compile(
                        "^[^#]*\\bPGDATA\\s*=\\s*'?"
                                + Pattern.quote(data.toString())
                                + "/?['\"\\s]*(#.*)?$",
                        Pattern.MULTILINE);
        return read(file).filter(text -> line.matcher(text).find()).isPresent();
    }

    static List<Path> list(Path directory, String glob) {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, glob)) {
            entries.forEach(found::add);
        } catch (IOException | DirectoryIteratorException _) {
            return List.of();
        }
        found.sort(null);
        return found;
    }

    private Optional<String> read(String file) {
        return read(root.resolve(file));
    }

    static Optional<String> read(Path file) {
        if (!Files.isRegularFile(file)) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(file)) {
            return Optional.of(new String(in.readNBytes(FILE_BYTES_MAX), StandardCharsets.UTF_8));
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
