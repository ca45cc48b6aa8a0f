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

/** A fuzz test. */
record Target(String className, String method) {

    /** All that were compiled into a folder, by name. */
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
            throw new IllegalStateException(name + " is there and can't be loaded.", e);
        }
    }

    /** The class without its package, and the method. */
    String name() {
        return className.substring(className.lastIndexOf('.') + 1) + "." + method;
    }

    /** Where the inputs are that are tried with each build, below the resources of the tests. */
    String inputs() {
        return className.replace('.', '/') + "Inputs/" + method;
    }
}
