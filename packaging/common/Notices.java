import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;

/// What a package has to say about the software in it: `components.cdx.json` (CycloneDX), with the libraries and the
/// Java runtime that are really in it, `copyright`, and the texts that came with the libraries, in `notices/`.
///
/// `java Notices.java BOM LIBRARIES JDK SOURCES VERSION OUT`: the list that Maven made of all dependencies, the
/// directory of those in the package, the JDK that its runtime is of, the source tree, the version of the package, and where to write.
class Notices {
    private static final Pattern TEXTS =
            Pattern.compile("(META-INF/)?(LICENSE|LICENCE|NOTICE|COPYRIGHT)[^/]*", Pattern.CASE_INSENSITIVE);
    private static final Gson JSON = new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();

    record Library(String name, String version, String licence, JsonObject component, Path jar) {}

    public static void main(String[] words) throws IOException {
        Path directory = Path.of(words[1]);
        Path sources = Path.of(words[3]);
        Path out = Path.of(words[5]);
        JsonObject bom = JSON.fromJson(Files.readString(Path.of(words[0])), JsonObject.class);
        List<Library> libraries = new ArrayList<>();
        for (JsonElement element : bom.getAsJsonArray("components")) {
            library(element.getAsJsonObject(), directory).ifPresent(libraries::add);
        }
        check(libraries, directory);
        Properties runtime = new Properties();
        try (InputStream release = Files.newInputStream(Path.of(words[2], "release"))) {
            runtime.load(release);
        }
        String java = runtime.getProperty("JAVA_RUNTIME_VERSION", runtime.getProperty("JAVA_VERSION")).replace("\"", "");
        String maker = runtime.getProperty("IMPLEMENTOR", "").replace("\"", "");
        writeComponents(bom, libraries, java, maker, words[4], out.resolve("components.cdx.json"));
        Map<String, List<String>> texts = writeTexts(libraries, out.resolve("notices"));
        String year = runtime.getProperty("JAVA_VERSION_DATE", "").replace("\"", "").replaceAll("-.*", "");
        writeCopyright(libraries, texts, java, maker, year, sources, out.resolve("copyright"));
    }

    private static Optional<Library> library(JsonObject component, Path directory) {
        String name = text(component, "name");
        String version = text(component, "version");
        var classifier = Pattern.compile("[?&]classifier=([^&]+)").matcher(text(component, "purl"));
        Path jar = directory.resolve(name + "-" + version + (classifier.find() ? "-" + classifier.group(1) : "") + ".jar");
        return Files.exists(jar)
                ? Optional.of(new Library(name, version, licence(component), component, jar))
                : Optional.empty();
    }

    /// Nothing may be in the package of which this does not tell.
    private static void check(List<Library> libraries, Path directory) throws IOException {
        try (Stream<Path> jars = Files.list(directory)) {
            List<Path> unknown =
                    jars.filter(jar -> libraries.stream().noneMatch(one -> one.jar().equals(jar))).toList();
            if (!unknown.isEmpty()) {
                throw new IllegalStateException("not among the components that Maven lists: " + unknown);
            }
        }
        libraries.stream()
                .filter(one -> one.licence().isEmpty() && !isOurs(one))
                .forEach(one -> System.err.println("packaging/build: " + one.name() + " names no licence"));
    }

    private static boolean isOurs(Library library) {
        return text(library.component(), "group").equals("org.pgwatchdog");
    }

    private static String licence(JsonObject component) {
        List<String> names = new ArrayList<>();
        if (component.has("licenses")) {
            for (JsonElement element : component.getAsJsonArray("licenses")) {
                JsonObject choice = element.getAsJsonObject();
                if (choice.has("expression")) {
                    names.add(text(choice, "expression"));
                } else {
                    JsonObject licence = choice.getAsJsonObject("license");
                    names.add(licence.has("id") ? text(licence, "id") : text(licence, "name"));
                }
            }
        }
        return String.join(" or ", names);
    }

    private static void writeComponents(
            JsonObject bom, List<Library> libraries, String java, String maker, String version, Path file)
            throws IOException {
        JsonArray components = new JsonArray();
        libraries.forEach(one -> components.add(one.component()));
        JsonObject runtime = new JsonObject();
        runtime.addProperty("type", "platform");
        runtime.addProperty("publisher", maker);
        runtime.addProperty("name", "OpenJDK runtime");
        runtime.addProperty("version", java);
        JsonObject expression = new JsonObject();
        expression.addProperty("expression", "GPL-2.0-only WITH Classpath-exception-2.0");
        JsonArray licences = new JsonArray();
        licences.add(expression);
        runtime.add("licenses", licences);
        components.add(runtime);
        bom.add("components", components);
        // They speak of what was left out as well, and the two below differ from build to build.
        bom.remove("dependencies");
        bom.remove("serialNumber");
        JsonObject metadata = bom.getAsJsonObject("metadata");
        metadata.remove("timestamp");
        JsonObject described = new JsonObject();
        described.addProperty("type", "application");
        described.addProperty("name", "pgwatchdog");
        described.addProperty("version", version);
        metadata.add("component", described);
        Files.writeString(file, JSON.toJson(bom) + "\n");
    }

    /// Writes each text once.
    ///
    /// @return the files of each library
    private static Map<String, List<String>> writeTexts(List<Library> libraries, Path directory)
            throws IOException {
        Files.createDirectories(directory);
        Map<String, String> written = new TreeMap<>();
        Map<String, List<String>> files = new TreeMap<>();
        for (Library library : libraries) {
            List<String> own = new ArrayList<>();
            try (JarFile jar = new JarFile(library.jar().toFile())) {
                for (ZipEntry entry : jar.stream().filter(one -> TEXTS.matcher(one.getName()).matches()).toList()) {
                    String text = new String(jar.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8);
                    String name = entry.getName().replace("META-INF/", "").replaceAll("\\.(txt|md)$", "");
                    String file = written.computeIfAbsent(text, _ -> library.name() + "." + name + ".txt");
                    Files.writeString(directory.resolve(file), text);
                    own.add(file);
                }
            }
            files.put(library.name(), own);
        }
        return files;
    }

    private static void writeCopyright(
            List<Library> libraries,
            Map<String, List<String>> texts,
            String java,
            String maker,
            String year,
            Path sources,
            Path file)
            throws IOException {
        StringBuilder out = new StringBuilder();
        Path licence = sources.resolve("LICENSE");
        out.append("pgwatchdog\n  Copyright: the authors of pgwatchdog\n");
        out.append(
                Files.exists(licence)
                        ? "  Licence:\n\n" + Files.readString(licence).indent(4) + "\n"
                        : "  Licence: its sources state none.\n\n");
        out.append("The package contains these works of others. The texts that came with them are in notices/ beside\n");
        out.append("this file; components.cdx.json lists them for programs (CycloneDX).\n");
        out.append("The class files of picocli have been converted to a newer format.\n\n");
        out.append("OpenJDK ").append(java).append(", built by ").append(maker).append('\n');
        out.append("  Copyright (c) 1993, ").append(year).append(" Oracle and/or its affiliates, and others\n");
        out.append("  Licence: GPL-2.0-only WITH Classpath-exception-2.0; texts in runtime/legal of the program's directory\n\n");
        for (Library library : libraries) {
            if (isOurs(library)) {
                continue;
            }
            out.append(library.name()).append(' ').append(library.version()).append('\n');
            String publisher = text(library.component(), "publisher");
            String holder = publisher.isEmpty() ? text(library.component(), "group") : publisher;
            out.append("  Copyright: ").append(holder).append('\n');
            out.append("  Licence: ").append(library.licence()).append('\n');
            texts.getOrDefault(library.name(), List.of())
                    .forEach(text -> out.append("  notices/").append(text).append('\n'));
            out.append('\n');
        }
        out.append("On Debian systems the texts of the common licences are in /usr/share/common-licenses, as\n");
        out.append("/usr/share/common-licenses/Apache-2.0 and /usr/share/common-licenses/GPL-2.\n");
        Files.writeString(file, out.toString());
    }

    private static String text(JsonObject object, String key) {
        return object.has(key) && object.get(key).isJsonPrimitive() ? object.get(key).getAsString() : "";
    }
}
