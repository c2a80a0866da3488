import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Stream;

/// Converts the class files of a library from the format of Java 5 to that of Java 7. The cache of classes omits the older
/// format, which has no stack maps, and also every class that extends or implements such a class. The code is not changed.
///
/// Usage: `java CacheableClasses.java JAR`. The library must depend only on the JDK.
class CacheableClasses {
    private static final ClassFileVersion VERSION = ClassFileVersion.of(ClassFile.JAVA_7_VERSION, 0);

    /// Copying a method's code makes the class file API generate its stack maps.
    private static final ClassTransform CONVERSION =
            ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL)
                    .andThen((builder, element) -> builder.with(element instanceof ClassFileVersion ? VERSION : element));

    public static void main(String[] arguments) throws IOException {
        Path jar = Path.of(arguments[0]);
        try (var classes = new URLClassLoader(new URL[] {jar.toUri().toURL()});
                FileSystem archive = FileSystems.newFileSystem(jar);
                Stream<Path> entries = Files.walk(archive.getPath("/"))) {
            var hierarchy = ClassHierarchyResolver.ofResourceParsing(classes).cached();
            ClassFile files = ClassFile.of(ClassFile.ClassHierarchyResolverOption.of(hierarchy));
            for (Path entry : entries.filter(path -> path.toString().endsWith(".class")).toList()) {
                convert(files, entry);
            }
        }
    }

    private static void convert(ClassFile files, Path entry) throws IOException {
        var model = files.parse(entry);
        if (model.majorVersion() >= ClassFile.JAVA_6_VERSION) {
            return;
        }
        byte[] converted = files.transformClass(model, CONVERSION);
        List<VerifyError> errors = files.verify(converted);
        if (!errors.isEmpty()) {
            throw new IllegalStateException("could not convert " + entry + ": " + errors);
        }
        FileTime time = Files.getLastModifiedTime(entry);
        Files.write(entry, converted);
        Files.setLastModifiedTime(entry, time);
    }
}
