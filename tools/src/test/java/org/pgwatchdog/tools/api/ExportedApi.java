package org.pgwatchdog.tools.api;

import java.io.IOException;
import java.lang.classfile.AttributedElement;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.module.ModuleDescriptor;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Describes the exported classes of a built checkout as facts on which other programs can rely. A change is compatible if it removes
/// no fact, so what must not grow, such as the components of a record, is a single fact.
final class ExportedApi {
    private static final int VISIBLE = ClassFile.ACC_PUBLIC | ClassFile.ACC_PROTECTED;

    private ExportedApi() {}

    /// Prints the description of the checkout in this directory.
    public static void main(String[] arguments) throws IOException {
        of(Path.of(arguments[0]))
                .forEach((type, facts) -> {
                    System.out.println(type);
                    facts.forEach(fact -> System.out.println(" " + fact));
                });
    }

    /// Returns the facts about each class, by its name.
    static SortedMap<String, SortedSet<String>> of(Path checkout) throws IOException {
        SortedMap<String, SortedSet<String>> types = new TreeMap<>();
        for (Path module : list(checkout)) {
            for (Path directory : exportedPackages(module.resolve("target/classes"))) {
                for (Path file : list(directory)) {
                    if (file.toString().endsWith(".class")) {
                        add(ClassFile.of().parse(file), types);
                    }
                }
            }
        }
        // A public class within a hidden one is hidden too.
        types.keySet()
                .removeIf(name ->
                        name.contains("$")
                                && !types.containsKey(name.substring(0, name.lastIndexOf('$'))));
        return types;
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    private static List<Path> exportedPackages(Path classes) throws IOException {
        Path descriptor = classes.resolve("module-info.class");
        if (!Files.exists(descriptor)) {
            return List.of();
        }
        return ModuleDescriptor.read(ByteBuffer.wrap(Files.readAllBytes(descriptor)))
                .exports()
                .stream()
                .filter(export -> !export.isQualified())
                .map(export -> classes.resolve(export.source().replace('.', '/')))
                .toList();
    }

    private static void add(ClassModel type, Map<String, SortedSet<String>> types) {
        if (isVisible(type.flags().flagsMask())) {
            types.put(shorten(type.thisClass().asInternalName()), factsOf(type));
        }
    }

    static SortedSet<String> factsOf(ClassModel type) {
        List<String> facts = new ArrayList<>();
        facts.add(type.flags().has(AccessFlag.INTERFACE) ? "interface" : "class");
        type.superclass()
                .map(parent -> parent.asInternalName())
                .filter(name -> !name.equals("java/lang/Object"))
                .ifPresent(name -> facts.add("extends " + name));
        type.interfaces().forEach(parent -> facts.add("implements " + parent.asInternalName()));
        type.findAttribute(Attributes.record())
                .ifPresent(record ->
                        facts.add(
                                "components "
                                        + record.components().stream()
                                                .map(one -> one.name().stringValue())
                                                .toList()));
        boolean open =
                !type.flags().has(AccessFlag.FINAL)
                        && type.findAttribute(Attributes.permittedSubclasses()).isEmpty();
        if (open) {
            facts.add(
                    "subtypes must implement "
                            + type.methods().stream()
                                    .filter(method -> method.flags().has(AccessFlag.ABSTRACT))
                                    .map(method -> method.methodName().stringValue())
                                    .sorted()
                                    .toList());
        }
        type.fields().stream()
                .filter(field -> isVisible(field.flags().flagsMask()))
                .forEach(field -> facts.add(describe(field)));
        type.methods().stream()
                .filter(method -> isVisible(method.flags().flagsMask()) && !isOfEveryClass(method))
                .forEach(method -> facts.add(describe(method, open)));
        return facts.stream()
                .map(ExportedApi::shorten)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static boolean isVisible(int flags) {
        return (flags & VISIBLE) != 0 && (flags & ClassFile.ACC_SYNTHETIC) == 0;
    }

    private static boolean isOfEveryClass(MethodModel method) {
        return Set.of("toString()Ljava/lang/String;", "hashCode()I", "equals(Ljava/lang/Object;)Z")
                .contains(method.methodName().stringValue() + method.methodType().stringValue());
    }

    private static String describe(FieldModel field) {
        return modifiers(field.flags().flagsMask(), false)
                + field.fieldName().stringValue()
                + ":"
                + signature(field, field.fieldType().stringValue());
    }

    private static String describe(MethodModel method, boolean overridable) {
        String exceptions =
                method.findAttribute(Attributes.exceptions())
                        .map(all ->
                                " throws "
                                        + all.exceptions().stream()
                                                .map(one -> one.asInternalName())
                                                .sorted()
                                                .toList())
                        .orElse("");
        return modifiers(method.flags().flagsMask(), overridable)
                + method.methodName().stringValue()
                + signature(method, method.methodType().stringValue())
                + (method.flags().has(AccessFlag.VARARGS) ? "..." : "")
                + exceptions;
    }

    private static String modifiers(int flags, boolean withFinal) {
        String words =
                Modifier.toString(
                        flags
                                & (Modifier.PROTECTED
                                        | Modifier.STATIC
                                        | (withFinal ? Modifier.FINAL : 0)));
        return words.isEmpty() ? "" : words + " ";
    }

    private static String signature(AttributedElement member, String erased) {
        return member.findAttribute(Attributes.signature())
                .map(generic -> generic.signature().stringValue())
                .orElse(erased);
    }

    private static String shorten(String text) {
        return text.replaceAll("org/pgwatchdog/|java/(lang|util)/", "");
    }
}
