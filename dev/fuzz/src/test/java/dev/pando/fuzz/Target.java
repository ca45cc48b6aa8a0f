package dev.pando.fuzz;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/** A fuzz test. */
record Target(String className, String method) {

    /** Returns all fuzz tests in a class directory, sorted by name. */
    static List<Target> all(Path classes) throws IOException {
        List<Target> targets = new ArrayList<>();
        try (Stream<Path> files = Files.walk(classes)) {
            for (Path file : files.filter(path -> path.toString().endsWith("FuzzTest.class"))
                    .toList()) {
                String name = classes.relativize(file).toString().replace(".class", "");
                for (Method method :
                        load(name.replace('/', '.').replace('\\', '.')).getDeclaredMethods()) {
                    if (method.isAnnotationPresent(FuzzTest.class)) {
                        targets.add(new Target(method.getDeclaringClass().getName(), method.getName()));
                    }
                }
            }
        }
        targets.sort(Comparator.comparing(Target::name));
        return targets;
    }

    private static Class<?> load(String name) {
        try {
            return Class.forName(name, false, Target.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(name + " exists but can't be loaded.", e);
        }
    }

    /** Returns whether the test starts a member. Such tests have the tag {@code real-clock}. */
    boolean startsMember() {
        Tag[] tags = load(className).getAnnotationsByType(Tag.class);
        return Stream.of(tags).anyMatch(tag -> tag.value().equals("real-clock"));
    }

    /** The class without its package, and the method. */
    String name() {
        return className.substring(className.lastIndexOf('.') + 1) + "." + method;
    }

    /** Returns the directory of the inputs that every build replays, relative to the test resources. */
    String inputs() {
        return className.replace('.', '/') + "Inputs/" + method;
    }
}
