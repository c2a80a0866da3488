package org.pgwatchdog.daemon.packaging;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Makes the classes of jars start faster: `switch` over types, and `equals` and `hashCode` of records, are code
/// that the JVM generates at their first use, each time it starts, for its cache of linked classes (JEP 483) does
/// not keep it. Here they become plain methods. Used by `packaging/runtime`.
///
/// Usage: `java PlainMethods.java JAR...`, all jars of the program; those of libraries stay as they are.
public final class PlainMethods {
    private static final ClassDesc OBJECTS = ClassDesc.of("java.util.Objects");
    private static final int FLAGS =
            ClassFile.ACC_PRIVATE | ClassFile.ACC_STATIC | ClassFile.ACC_SYNTHETIC;

    private record Method(String name, MethodTypeDesc type, Consumer<CodeBuilder> code) {}

    private final ClassFile files;

    /// @param classes where the classes are that the rewritten ones name
    PlainMethods(ClassLoader classes) {
        // Frames are computed anew for changed methods: that needs the classes that they name.
        files =
                ClassFile.of(
                        ClassFile.ClassHierarchyResolverOption.of(
                                ClassHierarchyResolver.ofResourceParsing(classes)
                                        .orElse(ClassHierarchyResolver.defaultResolver())
                                        .cached()));
    }

    public static void main(String[] jars) throws IOException {
        List<URL> urls = new ArrayList<>();
        for (String jar : jars) {
            urls.add(Path.of(jar).toUri().toURL());
        }
        try (var classes = new URLClassLoader(urls.toArray(URL[]::new))) {
            for (String jar : jars) {
                new PlainMethods(classes).rewrite(Path.of(jar));
            }
        }
    }

    private void rewrite(Path jar) throws IOException {
        try (FileSystem archive = FileSystems.newFileSystem(jar)) {
            Path ours = archive.getPath("/org/pgwatchdog");
            if (Files.exists(ours)) {
                try (Stream<Path> entries = Files.walk(ours)) {
                    for (Path entry :
                            entries.filter(path -> path.toString().endsWith(".class")).toList()) {
                        rewriteClass(entry);
                    }
                }
            }
        }
    }

    private void rewriteClass(Path entry) throws IOException {
        byte[] before = Files.readAllBytes(entry);
        byte[] after = rewrite(before);
        if (!Arrays.equals(after, before)) {
            FileTime time = Files.getLastModifiedTime(entry);
            Files.write(entry, after);
            Files.setLastModifiedTime(entry, time);
        }
    }

    /// The class with plain methods, or the same bytes if it has no such code.
    byte[] rewrite(byte[] before) {
        ClassModel model = files.parse(before);
        ClassDesc owner = model.thisClass().asSymbol();
        boolean isInterface = model.flags().has(AccessFlag.INTERFACE);
        List<Method> added = new ArrayList<>();
        CodeTransform calls =
                (code, element) -> {
                    Optional<Method> plain =
                            element instanceof InvokeDynamicInstruction call
                                    ? plain(owner, call, added.size())
                                    : Optional.empty();
                    if (plain.isEmpty()) {
                        code.with(element);
                    } else {
                        Method method = plain.get();
                        added.add(method);
                        code.invokestatic(owner, method.name(), method.type(), isInterface);
                    }
                };
        ClassTransform all =
                ClassTransform.transformingMethodBodies(calls)
                        .andThen(
                                ClassTransform.endHandler(builder ->
                                        added.forEach(one ->
                                                builder.withMethodBody(
                                                        one.name(),
                                                        one.type(),
                                                        FLAGS,
                                                        one.code()))));
        byte[] after = files.transformClass(model, all);
        return added.isEmpty() ? before : after;
    }

    /// The method that does what the JVM would generate for this call; empty where that is left as it is.
    private static Optional<Method> plain(
            ClassDesc owner, InvokeDynamicInstruction call, int number) {
        DirectMethodHandleDesc bootstrap = call.bootstrapMethod();
        String maker = bootstrap.owner().displayName() + "." + bootstrap.methodName();
        String name = call.name().stringValue() + "$plain" + number;
        MethodTypeDesc type = call.typeSymbol();
        List<ConstantDesc> arguments = call.bootstrapArgs();
        if (maker.equals("SwitchBootstraps.typeSwitch")
                && arguments.stream()
                        .allMatch(one -> one instanceof ClassDesc label && !label.isPrimitive())) {
            return Optional.of(new Method(name, type, code -> typeSwitch(code, arguments)));
        }
        if (!maker.equals("ObjectMethods.bootstrap") || call.name().equalsString("toString")) {
            return Optional.empty();
        }
        List<DirectMethodHandleDesc> fields =
                arguments.stream().skip(2).map(DirectMethodHandleDesc.class::cast).toList();
        Consumer<CodeBuilder> code =
                call.name().equalsString("equals")
                        ? builder -> equalsOf(builder, owner, fields)
                        : builder -> hashOf(builder, owner, fields);
        return Optional.of(new Method(name, type, code));
    }

    /// `int (Object value, int from)`: the first label at or after `from` that fits, their number if none does, -1 for
    /// null.
    private static void typeSwitch(CodeBuilder code, List<ConstantDesc> labels) {
        var notNull = code.newLabel();
        code.aload(0).ifnonnull(notNull).iconst_m1().ireturn().labelBinding(notNull);
        for (int index = 0; index < labels.size(); index++) {
            var next = code.newLabel();
            code.iload(1).loadConstant(index).if_icmpgt(next);
            code.aload(0).instanceOf((ClassDesc) labels.get(index)).ifeq(next);
            code.loadConstant(index).ireturn().labelBinding(next);
        }
        code.loadConstant(labels.size()).ireturn();
    }

    private static void equalsOf(
            CodeBuilder code, ClassDesc owner, List<DirectMethodHandleDesc> fields) {
        var differs = code.newLabel();
        code.aload(1).instanceOf(owner).ifeq(differs);
        for (DirectMethodHandleDesc field : fields) {
            ClassDesc type = field.invocationType().returnType();
            code.aload(0).getfield(owner, field.methodName(), type);
            code.aload(1).checkcast(owner).getfield(owner, field.methodName(), type);
            if (!type.isPrimitive()) {
                code.invokestatic(
                                OBJECTS,
                                "equals",
                                MethodTypeDesc.of(
                                        ConstantDescs.CD_boolean,
                                        ConstantDescs.CD_Object,
                                        ConstantDescs.CD_Object))
                        .ifeq(differs);
            } else {
                code.invokestatic(
                                box(type),
                                "compare",
                                MethodTypeDesc.of(ConstantDescs.CD_int, type, type))
                        .ifne(differs);
            }
        }
        code.iconst_1().ireturn().labelBinding(differs).iconst_0().ireturn();
    }

    private static void hashOf(
            CodeBuilder code, ClassDesc owner, List<DirectMethodHandleDesc> fields) {
        code.iconst_0();
        for (DirectMethodHandleDesc field : fields) {
            ClassDesc type = field.invocationType().returnType();
            code.bipush(31).imul().aload(0).getfield(owner, field.methodName(), type);
            if (type.isPrimitive()) {
                code.invokestatic(
                        box(type), "hashCode", MethodTypeDesc.of(ConstantDescs.CD_int, type));
            } else {
                code.invokestatic(
                        OBJECTS,
                        "hashCode",
                        MethodTypeDesc.of(ConstantDescs.CD_int, ConstantDescs.CD_Object));
            }
            code.iadd();
        }
        code.ireturn();
    }

    private static ClassDesc box(ClassDesc primitive) {
        return switch (TypeKind.from(primitive)) {
            case BOOLEAN -> ConstantDescs.CD_Boolean;
            case BYTE -> ConstantDescs.CD_Byte;
            case CHAR -> ConstantDescs.CD_Character;
            case SHORT -> ConstantDescs.CD_Short;
            case INT -> ConstantDescs.CD_Integer;
            case LONG -> ConstantDescs.CD_Long;
            case FLOAT -> ConstantDescs.CD_Float;
            case DOUBLE -> ConstantDescs.CD_Double;
            case REFERENCE, VOID -> throw new IllegalArgumentException("no box for " + primitive);
        };
    }
}
