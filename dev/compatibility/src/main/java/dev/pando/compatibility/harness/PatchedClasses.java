package dev.pando.compatibility.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.jar.JarFile;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Some checks must change the behaviour of a build that is already compiled. This class writes a modified copy of one
 * of its classes to a directory, which {@link Sandbox#program} then puts before the build on the class path.
 */
public final class PatchedClasses {
    private PatchedClasses() {}

    /** Copies a class from the build's CLI into {@code directory}, and applies the patch to each of its methods. */
    public static void write(Build build, String className, Path directory, Consumer<MethodNode> patch)
            throws IOException {
        String entry = className.replace('.', '/') + ".class";
        ClassNode type = new ClassNode();
        try (JarFile jar = new JarFile(build.cliJar().toFile())) {
            new ClassReader(jar.getInputStream(jar.getEntry(entry))).accept(type, 0);
        }
        type.methods.forEach(patch);
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        type.accept(writer);
        Path patched = directory.resolve(entry);
        Files.createDirectories(patched.getParent());
        Files.write(patched, writer.toByteArray());
    }
}
