package dev.pando.compare;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Loads Pando from a release's jars, so that one JVM can compare that release with the current build.
 *
 * <p>The adapter is the code through which the benchmark harness calls Pando. This loader defines its own copy of the
 * adapter, which therefore calls the release. Both versions share the harness. Thread-safe.
 */
final class ReleaseLoader extends URLClassLoader {
    ReleaseLoader(Path jars, Class<?> adapter) throws IOException {
        super(new URL[] {adapter.getProtectionDomain().getCodeSource().getLocation()}, adapter.getClassLoader());
        try (Stream<Path> files = Files.list(jars)) {
            for (Path jar : files.toList()) {
                addURL(jar.toUri().toURL());
            }
        }
        if (findResource("dev/pando/Raft.class") == null) {
            throw new IOException(jars + " does not contain the jars of a release.");
        }
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        boolean isAdapter = name.startsWith("dev.pando.compare.pando.");
        boolean isLibrary = name.startsWith("dev.pando.") && !name.startsWith("dev.pando.compare.");
        if (!isAdapter && !isLibrary) {
            return super.loadClass(name, resolve);
        }
        Class<?> loaded = findLoadedClass(name);
        if (loaded != null) {
            return loaded;
        }
        return findClass(name);
    }
}
