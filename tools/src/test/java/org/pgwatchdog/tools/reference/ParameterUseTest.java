package org.pgwatchdog.tools.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.constantpool.MethodRefEntry;
import java.lang.classfile.constantpool.StringEntry;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.wire.peer.PoolConfigKeys;

/// A parameter must not be parsed and then forgotten. The test reads the compiled product, in which a value goes from its parameter into a
/// component of [WatchdogSettings], and from there to its user. `ParametersTest` checks that each other name of Pgpool-II's samples is
/// declared as ignored.
final class ParameterUseTest {
    private static final Pattern IN_SAMPLE =
            Pattern.compile("(?m)^#([a-z_0-9]+) = .*\\n((?: +#.*\\n)+)");

    /// The words by which the sample says that pgwatchdog itself does not act on a value.
    private static final Pattern IGNORED = Pattern.compile("pgwatchdog (ignores|only reports)");

    /// Stands for an operand in the recipe of a string concatenation, such as the index of a parameter.
    private static final String CONCATENATED = "\1";

    /// Released components for two parameters that only Pgpool-II acts on. `setup` and `doctor` read the first one from its file.
    private static final Set<String> ONLY_FOR_PGPOOL =
            Set.of(
                    "org/pgwatchdog/bridge/conf/BridgeSettings$Failover.onBackendShutdown",
                    "org/pgwatchdog/bridge/conf/BridgeSettings$ReplicationCheck.delayThreshold");

    /// The methods that are called and the fields that are read, as `owner.name`.
    private static final Set<String> READ = new HashSet<>();

    /// The texts in the code, except in the tables that declare the parameters.
    private static final Set<String> TEXTS = new HashSet<>();

    @BeforeAll
    static void readProduct() throws IOException {
        for (String module :
                List.of(
                        "watchdog-core",
                        "wire-protocol",
                        "lifecheck",
                        "vip",
                        "pgpool-bridge",
                        "replication",
                        "daemon",
                        "tools")) {
            try (Stream<Path> files =
                    Files.walk(ReferencePage.ROOT.resolve(module + "/target/classes"))) {
                for (Path file : files.filter(one -> one.toString().endsWith(".class")).toList()) {
                    read(ClassFile.of().parse(file));
                }
            }
        }
    }

    private static void read(ClassModel type) {
        type.constantPool()
                .forEach(entry -> {
                    if (entry instanceof MethodRefEntry call) {
                        READ.add(call.owner().asInternalName() + "." + call.name());
                    } else if (entry instanceof StringEntry text
                            && text.stringValue().endsWith(CONCATENATED)) {
                        TEXTS.add(text.stringValue().replace(CONCATENATED, ""));
                    }
                });
        boolean isEnum =
                type.superclass().orElse(type.thisClass()).name().equalsString("java/lang/Enum");
        for (MethodModel method : type.methods()) {
            method.code()
                    .ifPresent(code ->
                            code.forEach(element -> {
                                if (element instanceof FieldInstruction field
                                        && field.opcode() == Opcode.GETFIELD
                                        && !field.name().equals(method.methodName())) {
                                    READ.add(field.owner().asInternalName() + "." + field.name());
                                } else if (element instanceof ConstantInstruction constant
                                        && (isEnum
                                                || !method.methodName().equalsString("<clinit>"))) {
                                    TEXTS.add(constant.constantValue().toString());
                                }
                            }));
        }
    }

    /// The values of [PoolConfigKeys#SCALARS] are sent to the leader.
    @Test
    void eachParameterIsReadOrDocumentedAsIgnored() throws IOException {
        assertThat(
                        IN_SAMPLE
                                .matcher(
                                        Files.readString(
                                                ReferencePage.ROOT.resolve(
                                                        "conf/pgpool.conf.sample")))
                                .results()
                                .filter(one ->
                                        !IGNORED.matcher(one.group(2).replaceAll("[\\s#]+", " "))
                                                .find())
                                .map(one -> one.group(1)))
                .hasSizeGreaterThan(100)
                .filteredOn(name ->
                        !TEXTS.contains(name) && !TEXTS.contains(name.replaceFirst("[0-9]+$", "")))
                .filteredOn(name -> !PoolConfigKeys.SCALARS.contains(name))
                .isEmpty();
    }

    @Test
    void eachSettingHasAUser() {
        Set<String> components = new TreeSet<>();
        addComponents(WatchdogSettings.class, components);

        assertThat(components)
                .hasSizeGreaterThan(100)
                .filteredOn(name -> !READ.contains(name))
                .containsExactlyInAnyOrderElementsOf(ONLY_FOR_PGPOOL);
    }

    private static void addComponents(Class<?> type, Set<String> components) {
        for (RecordComponent component :
                type.isRecord() ? type.getRecordComponents() : new RecordComponent[0]) {
            if (components.add(type.getName().replace('.', '/') + "." + component.getName())) {
                addComponents(component.getType(), components);
            }
        }
        Stream.of(type.getDeclaredClasses())
                .filter(inner -> inner.getName().startsWith("org.pgwatchdog.bridge.conf"))
                .forEach(inner -> addComponents(inner, components));
    }
}
