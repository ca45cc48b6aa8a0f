package dev.pando.compare.store;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Measures and deletes members' directories. */
final class Directories {
    private Directories() {}

    /** Returns the size of a running member's database and snapshots together, divided by that of the database. */
    static double diskRatio(Path member) throws IOException {
        Map<Object, Long> all = new HashMap<>();
        Map<Object, Long> database = new HashMap<>();
        Files.walkFileTree(member, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                String name = member.relativize(file).toString();
                if (name.startsWith("state-machines/") || name.contains("/snapshots/")) {
                    all.put(attributes.fileKey(), attributes.size()); // hard links count once
                }
                if (name.startsWith("state-machines/") && !name.contains(".checkpoint/")) {
                    database.put(attributes.fileKey(), attributes.size());
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path deleted, IOException e) {
                return FileVisitResult.CONTINUE;
            }
        });
        return sum(all) / sum(database);
    }

    private static double sum(Map<Object, Long> sizes) {
        return sizes.values().stream().mapToDouble(Long::doubleValue).sum();
    }

    static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
