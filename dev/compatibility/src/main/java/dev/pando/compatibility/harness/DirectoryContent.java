package dev.pando.compatibility.harness;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The bytes of every file below a directory, by relative path. */
record DirectoryContent(Map<Path, ByteBuffer> files) {
    static DirectoryContent read(Path directory) throws IOException {
        Map<Path, ByteBuffer> files = new HashMap<>();
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path file : paths.filter(Files::isRegularFile).toList()) {
                files.put(directory.relativize(file), ByteBuffer.wrap(Files.readAllBytes(file)));
            }
        }
        return new DirectoryContent(files);
    }

    /** Returns the files that were added, removed or changed. Opening a log deletes its empty spare segments. */
    List<Path> differences(DirectoryContent later) {
        return Stream.concat(files.keySet().stream(), later.files.keySet().stream())
                .distinct()
                .filter(file -> !Objects.equals(files.get(file), later.files.get(file)))
                .filter(file -> later.files.containsKey(file) || !isEmptySpare(file))
                .sorted()
                .toList();
    }

    private boolean isEmptySpare(Path file) {
        ByteBuffer bytes = Objects.requireNonNull(files.get(file));
        return file.getFileName().toString().startsWith("spare-") && bytes.equals(ByteBuffer.allocate(bytes.limit()));
    }
}
