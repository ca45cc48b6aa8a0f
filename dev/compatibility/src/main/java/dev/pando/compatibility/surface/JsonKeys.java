package dev.pando.compatibility.surface;

import dev.pando.compatibility.surface.Surface.Category;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.analysis.Analyzer;
import org.objectweb.asm.tree.analysis.AnalyzerException;
import org.objectweb.asm.tree.analysis.Frame;
import org.objectweb.asm.tree.analysis.SourceInterpreter;
import org.objectweb.asm.tree.analysis.SourceValue;

/**
 * Finds JSON keys in class files. This covers the fields of states and commands that the {@link Tour} does not reach,
 * but only by name: a key that is removed in one place and still occurs in another goes unnoticed.
 */
final class JsonKeys {
    private static final Type OBJECT_NODE = Type.getObjectType("com/fasterxml/jackson/databind/node/ObjectNode");
    private static final Type STRING = Type.getType(String.class);

    private JsonKeys() {}

    /** Adds each constant that is the first string argument of a method of, or a method that takes, an ObjectNode. */
    static void addWrittenKeys(Path jar, Surface surface) throws IOException {
        for (ClassNode type : pandoClasses(jar)) {
            for (MethodNode method : type.methods) {
                try {
                    addWrittenKeys(type, method, surface);
                } catch (AnalyzerException e) {
                    throw new IOException("Cannot analyze " + type.name + "." + method.name + " in " + jar, e);
                }
            }
        }
    }

    /** Adds every string constant and record component, so that a later build may write its JSON in another way. */
    static void addPossibleKeys(Path jar, Surface surface) throws IOException {
        for (ClassNode type : pandoClasses(jar)) {
            if (type.recordComponents != null) {
                type.recordComponents.forEach(component -> surface.add(Category.JSON_KEY, component.name));
            }
            type.methods.forEach(
                    method -> method.instructions.forEach(instruction -> addConstant(instruction, surface)));
        }
    }

    private static void addWrittenKeys(ClassNode type, MethodNode method, Surface surface) throws AnalyzerException {
        Frame<SourceValue>[] frames = new Analyzer<>(new SourceInterpreter()).analyze(type.name, method);
        for (int i = 0; i < frames.length; i++) {
            if (frames[i] != null && method.instructions.get(i) instanceof MethodInsnNode call) {
                List<Type> parameters = List.of(Type.getArgumentTypes(call.desc));
                int key = parameters.indexOf(STRING);
                if (key >= 0
                        && (call.owner.equals(OBJECT_NODE.getInternalName()) || parameters.contains(OBJECT_NODE))) {
                    SourceValue argument = frames[i].getStack(frames[i].getStackSize() - parameters.size() + key);
                    argument.insns.forEach(source -> addConstant(source, surface));
                }
            }
        }
    }

    private static void addConstant(AbstractInsnNode instruction, Surface surface) {
        if (instruction instanceof LdcInsnNode load && load.cst instanceof String constant) {
            // Jackson also accepts a key as a JSON pointer, such as "/paths".
            String key = constant.matches("/\\w+") ? constant.substring(1) : constant;
            surface.add(Category.JSON_KEY, key);
        }
    }

    private static List<ClassNode> pandoClasses(Path path) throws IOException {
        List<ClassNode> classes = new ArrayList<>();
        try (ZipFile jar = new ZipFile(path.toFile())) {
            for (ZipEntry entry : Collections.list(jar.entries())) {
                if (entry.getName().startsWith("dev/pando/") && entry.getName().endsWith(".class")) {
                    ClassNode type = new ClassNode();
                    new ClassReader(jar.getInputStream(entry)).accept(type, ClassReader.SKIP_DEBUG);
                    classes.add(type);
                }
            }
        }
        return classes;
    }
}
