package dev.pando.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * The published jars run on Java 25, whichever JDK built them, a debugger can show their variables, and they print
 * numbers alike in every locale.
 */
@Tag("extended")
final class BytecodeTest {
    private static final int WITHOUT_SOURCE = Opcodes.ACC_SYNTHETIC | Opcodes.ACC_ABSTRACT;
    private static final Pattern NUMBER_FORMAT = Pattern.compile("%[-+,.($<0-9]*[defg]");

    static Stream<Path> jars() {
        return Stream.concat(
                Project.published().stream().filter(Project::hasJar).map(Project::jar),
                Stream.of(Project.root().folder().resolve("pando-lab/target/pando.jar")));
    }

    @ParameterizedTest
    @MethodSource("jars")
    void classesTargetJava25(Path jar) throws IOException {
        assertThat(classes(jar).stream().map(type -> type.version)).containsOnly(Opcodes.V25);
    }

    @ParameterizedTest
    @MethodSource("jars")
    void methodsKeepTheNamesOfParametersAndLocalVariables(Path jar) throws IOException {
        List<String> stripped = new ArrayList<>();
        for (ClassNode type : classes(jar)) {
            for (MethodNode method : type.methods) {
                boolean hasParameters = Type.getArgumentCount(method.desc) > 0;
                if (hasParameters && (method.access & WITHOUT_SOURCE) == 0 && lacksNames(method)) {
                    stripped.add(type.name + "." + method.name);
                }
            }
        }
        assertThat(stripped).isEmpty();
    }

    /** Even a plain {@code %d} depends on the locale, which chooses the digits. */
    @ParameterizedTest
    @MethodSource("jars")
    void numbersAreNotFormattedInTheDefaultLocale(Path jar) throws IOException {
        List<String> localized = new ArrayList<>();
        for (ClassNode type : classes(jar)) {
            for (MethodNode method : type.methods) {
                if (formatsInTheDefaultLocale(method) && hasNumberFormatWithoutLocale(method)) {
                    localized.add(type.name + "." + method.name);
                }
            }
        }
        assertThat(localized)
                .as("methods that need String.format(Locale.ROOT, ...)")
                .isEmpty();
    }

    private static boolean formatsInTheDefaultLocale(MethodNode method) {
        for (AbstractInsnNode instruction : method.instructions) {
            if (instruction instanceof MethodInsnNode call
                    && call.owner.startsWith("java/")
                    && List.of("format", "formatted", "printf").contains(call.name)
                    && !call.desc.contains("Locale")) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasNumberFormatWithoutLocale(MethodNode method) {
        for (AbstractInsnNode instruction : method.instructions) {
            if (instruction instanceof LdcInsnNode constant
                    && NUMBER_FORMAT.matcher(constant.cst.toString()).find()
                    && !isLocale(constant.getPrevious())) {
                return true;
            }
        }
        return false;
    }

    private static boolean isLocale(AbstractInsnNode instruction) {
        return instruction instanceof FieldInsnNode field && field.owner.equals("java/util/Locale");
    }

    private static boolean lacksNames(MethodNode method) {
        return method.parameters == null || method.localVariables.isEmpty();
    }

    private static List<ClassNode> classes(Path jar) throws IOException {
        List<ClassNode> classes = new ArrayList<>();
        try (JarFile file = new JarFile(jar.toFile())) {
            for (JarEntry entry : Collections.list(file.entries())) {
                if (entry.getName().matches("dev/pando/.*\\.class")) {
                    try (InputStream in = file.getInputStream(entry)) {
                        ClassNode type = new ClassNode();
                        new ClassReader(in).accept(type, 0);
                        classes.add(type);
                    }
                }
            }
        }
        assertThat(classes).isNotEmpty();
        return classes;
    }
}
