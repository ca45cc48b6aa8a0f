package dev.pando.testkit.world;

import dev.pando.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** A copy of a member's data directory. */
record SavedDirectory(Map<Path, byte[]> files) {

    /** Copies the host's current files. */
    static SavedDirectory of(SimulatedMachine machine) {
        Path directory = directory(machine);
        Map<Path, byte[]> files = new TreeMap<>();
        machine.disk().files().forEach((path, bytes) -> {
            if (!path.endsWith("lock")) {
                files.put(directory.relativize(path), bytes.clone());
            }
        });
        return new SavedDirectory(files);
    }

    /** Durably replaces all files of a stopped host with this copy. */
    void putOn(SimulatedMachine machine) throws IOException {
        Disk disk = machine.disk();
        machine.disk().wipe();
        for (Map.Entry<Path, byte[]> file : files.entrySet()) {
            Path path = directory(machine).resolve(file.getKey());
            Path folder = Objects.requireNonNull(path.getParent());
            disk.createDirectories(folder);
            try (Disk.File written = disk.create(path)) {
                written.write(ByteBuffer.wrap(file.getValue()), 0);
                written.sync();
            }
            disk.syncDirectory(folder);
        }
    }

    private static Path directory(SimulatedMachine machine) {
        return Path.of("/" + machine.host());
    }
}
