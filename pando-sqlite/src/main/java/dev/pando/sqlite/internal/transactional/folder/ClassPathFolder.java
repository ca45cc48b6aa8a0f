package dev.pando.sqlite.internal.transactional.folder;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.module.ModuleReader;
import java.lang.module.ResolvedModule;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLConnection;
import java.nio.file.FileSystemNotFoundException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/**
 * Reads all files below a folder of resources, from every directory, jar and module that has the folder. Runs on the
 * thread that declares the migrations.
 */
public final class ClassPathFolder {
    /** Ends with a slash. */
    private final String folder;

    private final SortedMap<String, byte[]> files = new TreeMap<>();

    private ClassPathFolder(String folder) {
        this.folder = folder;
    }

    /** Returns the files' contents by their relative paths, which are separated by slashes. */
    public static SortedMap<String, byte[]> read(String location, Class<?> caller) {
        String name = location.replace('\\', '/').replaceAll("^(classpath:)?\\.?/*|/+$", "");
        if (name.isEmpty()) {
            throw new IllegalArgumentException("Name the folder of the migrations, such as db/migration.");
        }
        ClassPathFolder found = new ClassPathFolder(name + "/");
        try {
            found.search(caller);
        } catch (IOException e) {
            throw new UncheckedIOException("The folder " + location + " cannot be read: " + e.getMessage(), e);
        }
        return found.files;
    }

    private void search(Class<?> caller) throws IOException {
        ClassLoader contextLoader = Thread.currentThread().getContextClassLoader();
        for (ClassLoader loader : Arrays.asList(contextLoader, caller.getClassLoader())) {
            if (loader != null && files.isEmpty()) {
                addClassPath(loader);
            }
        }
        ModuleLayer layer = Objects.requireNonNullElse(caller.getModule().getLayer(), ModuleLayer.boot());
        for (ResolvedModule module : layer.configuration().modules()) {
            if (!module.name().startsWith("java.") && !module.name().startsWith("jdk.")) {
                addModule(module);
            }
        }
    }

    private void addClassPath(ClassLoader loader) throws IOException {
        for (URL url : Collections.list(loader.getResources(folder))) {
            URLConnection connection = url.openConnection();
            if (connection instanceof JarURLConnection jar) {
                addJar(jar, jar.getEntryName());
            } else {
                addDirectory(pathOf(url));
            }
        }
        if (files.isEmpty()) { // some tools write jars without entries for directories
            for (URL url : Collections.list(loader.getResources(JarFile.MANIFEST_NAME))) {
                URLConnection connection = url.openConnection();
                if (connection instanceof JarURLConnection jar) {
                    addJar(jar, folder);
                }
            }
        }
    }

    private static Path pathOf(URL url) throws IOException {
        try {
            return Path.of(url.toURI());
        } catch (URISyntaxException | FileSystemNotFoundException e) {
            throw new IOException(url + " is neither a directory nor in a jar.", e);
        }
    }

    private void addDirectory(Path directory) throws IOException {
        try (Stream<Path> paths = Files.walk(directory, FileVisitOption.FOLLOW_LINKS)) {
            for (Path file : paths.filter(path -> !Files.isDirectory(path)).toList()) {
                add(directory.relativize(file).toString().replace('\\', '/'), Files.newInputStream(file));
            }
        }
    }

    /** Uses the connection, because a jar that Spring Boot has nested in another has no path. */
    private void addJar(JarURLConnection connection, String prefix) throws IOException {
        JarFile jar = connection.getJarFile();
        try {
            for (JarEntry entry : Collections.list(jar.entries())) {
                if (entry.getName().startsWith(prefix) && !entry.isDirectory()) {
                    add(entry.getName().substring(prefix.length()), jar.getInputStream(entry));
                }
            }
        } finally {
            if (!connection.getUseCaches()) { // a cached jar is shared
                jar.close();
            }
        }
    }

    /** A class loader does not find the resources of a named module, unless the module opens their folder. */
    private void addModule(ResolvedModule module) throws IOException {
        try (ModuleReader reader = module.reference().open();
                Stream<String> names = reader.list()) {
            for (String name : names.toList()) {
                if (name.startsWith(folder) && !name.endsWith("/")) {
                    add(name.substring(folder.length()), reader.open(name).orElseThrow());
                }
            }
        }
    }

    private void add(String name, InputStream in) throws IOException {
        try (in) {
            byte[] content = in.readAllBytes();
            byte[] other = files.putIfAbsent(name, content);
            if (other != null && MigrationFolder.isSql(name) && !Arrays.equals(other, content)) {
                throw new IllegalArgumentException("The class path has two different files " + folder + name
                        + ". Give each service its own folder.");
            }
        }
    }
}
