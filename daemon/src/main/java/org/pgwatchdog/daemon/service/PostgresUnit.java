package org.pgwatchdog.daemon.service;

import java.io.IOException;
import java.io.UncheckedIOException;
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
    private static final List<String> DIRECTORIES =
            List.of("etc/systemd/system", "usr/lib/systemd/system", "lib/systemd/system");

    private static final Pattern GROUP =
            Pattern.compile("/([^/\\s]*postgres[^/\\s]*\\.service)(?:/|\\s*$)", Pattern.MULTILINE);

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
        return search.ofProcess().or(search::ofDebian).or(search::ofRedHat);
    }

    private Optional<String> ofProcess() {
        return read(data.toString().substring(1) + "/postmaster.pid")
                .flatMap(text -> text.lines().findFirst())
                .flatMap(pid -> read("proc/" + pid.strip() + "/cgroup"))
                .map(GROUP::matcher)
                .filter(Matcher::find)
                .map(found -> found.group(1));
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
            for (Path unit : list(directory, "postgresql*.service")) {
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

    private List<Path> list(String directory, String glob) {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> entries =
                Files.newDirectoryStream(root.resolve(directory), glob)) {
            entries.forEach(found::add);
        } catch (IOException | DirectoryIteratorException _) {
            return List.of();
        }
        found.sort(null);
        return found;
    }

    private Optional<String> read(String file) {
        try {
            return Optional.of(Files.readString(root.resolve(file), StandardCharsets.ISO_8859_1));
        } catch (IOException | UncheckedIOException _) {
            return Optional.empty();
        }
    }
}
