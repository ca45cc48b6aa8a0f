package dev.pando.internal.evolution;

import dev.pando.internal.format.Checksums;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.net.URL;
import java.security.CodeSource;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.ZipFile;

/**
 * A checksum of the build that a class belongs to. Members compare it, through {@link MachineCode}, to find out whether
 * they run the same code.
 *
 * <p>Any class may affect a state machine's results, so the checksum covers the class's own jar or directory, the class
 * path and the module path. It does not depend on where the files are, or on their timestamps. It is a sum, to which
 * anything unreadable adds 0.
 *
 * <p>The static methods are thread-safe, and read each path once. An instance is one walk through one path.
 */
final class BuildFingerprint {
    private static final ClassValue<Long> BY_CLASS = new ClassValue<>() {
        @Override
        protected Long computeValue(Class<?> type) {
            long paths = ofProperty("java.class.path") + ofProperty("jdk.module.path");
            return paths + ofSource(type) + TypeFingerprint.of(type).value();
        }
    };

    private static final Map<File, Long> BY_PATH = new ConcurrentHashMap<>();

    /** Bounds the search, because a directory on the class path may hold much more than classes. */
    private static final int MAX_FILES = 50_000;

    private int visitedFiles;

    private BuildFingerprint() {}

    static long of(Class<?> type) {
        return BY_CLASS.get(type);
    }

    private static long ofProperty(String name) {
        long sum = 0;
        for (String path : System.getProperty(name, "").split(File.pathSeparator, -1)) {
            if (!path.isEmpty()) {
                sum += ofPath(new File(path));
            }
        }
        return sum;
    }

    private static long ofSource(Class<?> type) {
        CodeSource source = type.getProtectionDomain().getCodeSource();
        URL location = source == null ? null : source.getLocation();
        try {
            return location == null ? 0 : ofPath(new File(location.toURI()));
        } catch (URISyntaxException | IllegalArgumentException e) { // a nested jar, which its outer jar covers
            return 0;
        }
    }

    static long ofPath(File path) {
        return BY_PATH.computeIfAbsent(path.getAbsoluteFile(), root -> new BuildFingerprint().visit(root, 0));
    }

    /** @param depth 0 for the path itself, 1 for the files directly in it, and so on */
    private long visit(File file, int depth) {
        visitedFiles++;
        String name = file.getName();
        boolean isRoot = depth == 0;
        boolean isSourceProgram = isRoot && name.endsWith(".java"); // started with `java Main.java`
        boolean isJarInRoot = depth == 1 && name.endsWith(".jar"); // the module path may name a directory of jars
        try {
            if (name.endsWith(".class") || isSourceProgram) {
                return ofContent(file);
            }
            if (file.isDirectory()) {
                return ofDirectory(file, depth);
            }
            if (isRoot || isJarInRoot) {
                return ofArchive(file);
            }
            return 0;
        } catch (IOException e) { // the JVM cannot load code from it either
            return 0;
        }
    }

    private long ofDirectory(File directory, int depth) {
        File[] files = directory.listFiles();
        if (files == null) {
            return 0;
        }
        Arrays.sort(files);
        long sum = 0;
        for (int i = 0; i < files.length && visitedFiles < MAX_FILES; i++) {
            sum += visit(files[i], depth + 1);
        }
        return sum;
    }

    private static long ofContent(File file) throws IOException {
        try (InputStream in = new FileInputStream(file)) {
            return Checksums.of(in.readAllBytes());
        }
    }

    /** Reads only the archive's index, which has a checksum of each entry. */
    private static long ofArchive(File file) throws IOException {
        try (ZipFile archive = new ZipFile(file)) {
            return archive.stream()
                    .filter(entry -> !entry.getName().startsWith("META-INF/"))
                    .mapToLong(entry -> Checksums.extend(entry.getName().hashCode(), entry.getCrc()))
                    .sum();
        }
    }
}
