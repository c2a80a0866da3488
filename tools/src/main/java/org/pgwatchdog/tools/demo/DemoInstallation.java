package org.pgwatchdog.tools.demo;

import java.io.IOException;
import java.net.URL;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds `initdb` and `pg_ctl`: installed on this machine, or in the bundled archive.
final class DemoInstallation {
    /// The usual installation directories: Debian, postgresql.org's packages for Red Hat systems, builds from source,
    /// Homebrew.
    private static final Map<String, String> HOMES =
            Map.of(
                    "/usr/lib/postgresql", "*",
                    "/usr", "pgsql-*",
                    "/usr/local", "pgsql",
                    "/opt/homebrew/opt", "postgresql*");

    private static final Pattern VERSION = Pattern.compile("[0-9]+([.][0-9]+)?$");

    private DemoInstallation() {}

    /// The directories with installed programs: the newest version first, then those on the PATH.
    static List<Path> installed() throws IOException {
        List<Path> homes = new ArrayList<>();
        for (Map.Entry<String, String> entry : HOMES.entrySet()) {
            Path parent = Path.of(entry.getKey());
            if (Files.isDirectory(parent)) {
                try (DirectoryStream<Path> all =
                        Files.newDirectoryStream(parent, entry.getValue())) {
                    all.forEach(homes::add);
                }
            }
        }
        homes.sort(Comparator.comparingDouble(DemoInstallation::version).reversed());
        String path = System.getenv("PATH");
        return Stream.concat(
                        homes.stream().map(home -> home.resolve("bin")),
                        Stream.of((path == null ? "" : path + ":").concat("/usr/bin").split(":"))
                                .filter(one -> !one.isEmpty())
                                .map(Path::of))
                .distinct()
                .filter(DemoInstallation::isComplete)
                .toList();
    }

    /// The bundled archive for this machine's system and processor, if there is one.
    static Optional<URL> bundled() {
        String machine =
                switch (System.getProperty("os.arch")) {
                    case "amd64", "x86_64" -> "x86_64";
                    case "aarch64" -> "arm_64";
                    default -> "none";
                };
        String system = System.getProperty("os.name").toLowerCase(Locale.ROOT);
        return Optional.ofNullable(
                DemoInstallation.class.getResource("/postgres-" + system + "-" + machine + ".txz"));
    }

    private static boolean isComplete(Path directory) {
        return Stream.of("initdb", "pg_ctl", "postgres")
                .allMatch(name -> Files.isExecutable(directory.resolve(name)));
    }

    /// The version at the end of a directory's name; 0 if there is none.
    private static double version(Path home) {
        Matcher number = VERSION.matcher(home.toString());
        return number.find() ? Double.parseDouble(number.group()) : 0;
    }
}
