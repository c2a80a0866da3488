import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.zip.ZipFile;

/// Joins the libraries of a program in one archive. Java looks for services at each start, and opens all archives for
/// that: with sixty of them the daemon needs a tenth longer until it is ready.
///
/// `java OneArchive.java PROGRAM OUT LIBRARY...`: the program, which then names only `OUT`, a file beside it. Lists of
/// services are joined. Any other file that two libraries have with different contents is an error.
class OneArchive {
    private static final String SERVICES = "META-INF/services/";

    private record Entry(byte[] content, long time, String from) {}

    public static void main(String[] words) throws IOException {
        Path out = Path.of(words[1]);
        write(out, entries(Arrays.stream(words).skip(2).map(Path::of).toList()));
        nameOnly(out.getFileName(), Path.of(words[0]));
    }

    private static Map<String, Entry> entries(List<Path> libraries) throws IOException {
        Map<String, Entry> entries = new TreeMap<>();
        List<String> clashes = new ArrayList<>();
        for (Path library : libraries) {
            // As this runtime sees it: there may be variants of a class for several.
            try (JarFile jar = new JarFile(library.toFile(), false, ZipFile.OPEN_READ, Runtime.version())) {
                for (JarEntry entry : jar.versionedStream().filter(OneArchive::isNeeded).toList()) {
                    byte[] content = jar.getInputStream(entry).readAllBytes();
                    Entry here = new Entry(content, entry.getTime(), library.getFileName().toString());
                    Entry other = entries.putIfAbsent(entry.getName(), here);
                    if (other != null && entry.getName().startsWith(SERVICES)) {
                        entries.put(entry.getName(), join(other, here));
                    } else if (other != null && !Arrays.equals(other.content(), content)) {
                        clashes.add(entry.getName() + " of " + other.from() + " and " + here.from());
                    }
                }
            }
        }
        if (!clashes.isEmpty()) {
            throw new IllegalStateException("libraries differ in " + String.join(", ", clashes));
        }
        return entries;
    }

    /// Signatures, modules and texts describe a single archive. The packages have the texts elsewhere, and native libraries
    /// beside the runtime's. A signature, such as Bouncy Castle's, would be checked at each start and keep classes out of
    /// the cache.
    ///
    /// Bouncy Castle's security providers are not used. If they were listed, Java would create them, with hundreds of classes,
    /// while it searches for each provider that the reduced runtime lacks.
    private static boolean isNeeded(JarEntry entry) {
        String name = entry.getName();
        return !entry.isDirectory()
                && !name.equals(SERVICES + "java.security.Provider")
                && (name.startsWith(SERVICES) || !name.matches("(META|OSGI)-INF/.*|module-info\\.class"));
    }

    private static Entry join(Entry first, Entry second) {
        ByteArrayOutputStream both = new ByteArrayOutputStream();
        both.writeBytes(first.content());
        both.write('\n');
        both.writeBytes(second.content());
        return new Entry(both.toByteArray(), first.time(), first.from());
    }

    private static void write(Path out, Map<String, Entry> entries) throws IOException {
        try (OutputStream file = new BufferedOutputStream(Files.newOutputStream(out), 1 << 16);
                JarOutputStream jar = new JarOutputStream(file)) {
            for (Map.Entry<String, Entry> named : entries.entrySet()) {
                JarEntry entry = new JarEntry(named.getKey());
                entry.setTime(named.getValue().time());
                jar.putNextEntry(entry);
                jar.write(named.getValue().content());
                jar.closeEntry();
            }
        }
    }

    private static void nameOnly(Path library, Path program) throws IOException {
        try (FileSystem archive = FileSystems.newFileSystem(program)) {
            Path file = archive.getPath(JarFile.MANIFEST_NAME);
            FileTime time = Files.getLastModifiedTime(file);
            Manifest manifest;
            try (InputStream in = Files.newInputStream(file)) {
                manifest = new Manifest(in);
            }
            manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, library.toString());
            try (OutputStream text = Files.newOutputStream(file)) {
                manifest.write(text);
            }
            Files.setLastModifiedTime(file, time);
        }
    }
}
