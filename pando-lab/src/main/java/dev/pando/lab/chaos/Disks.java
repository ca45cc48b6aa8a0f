package dev.pando.lab.chaos;

import dev.pando.lab.process.MemberProcess;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Gives each member a small tmpfs disk that can be filled up. Works only inside a {@link NamespaceSandbox}, which hides
 * the mounts from other processes and removes them when it ends. Not thread-safe.
 */
final class Disks {
    /** Several times the space that a member needs for its log and two snapshots. */
    private static final long BASE_BYTES = 16 << 20;

    private static final String FILLER = "filler";
    private static final int LARGE_CHUNK_BYTES = 64 << 10;
    private static final int SMALL_CHUNK_BYTES = 4 << 10;

    private final Path folder;
    private final long bytes;

    /**
     * @param folder the parent of the mount points; created if missing
     * @param keptBytes additional space, for a log that is never compacted or for many groups
     */
    Disks(Path folder, long keptBytes) {
        this.bytes = BASE_BYTES + keptBytes;
        this.folder = folder;
    }

    /** Mounts a disk for the member and returns its data directory on that disk. */
    Path data(int number) throws IOException {
        Path disk = Files.createDirectories(disk(number));
        try {
            Commands.run("mount", "-t", "tmpfs", "-o", "size=" + bytes, "tmpfs", disk.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
        return disk.resolve("data");
    }

    /** Fills the member's disk, so that writes fail until something is deleted. */
    void fill(MemberProcess member) throws IOException {
        try (OutputStream filler = Files.newOutputStream(
                disk(member.number()).resolve(FILLER), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            fill(filler, LARGE_CHUNK_BYTES);
            fill(filler, SMALL_CHUNK_BYTES);
        }
    }

    private static void fill(OutputStream filler, int chunkBytes) {
        byte[] chunk = new byte[chunkBytes];
        try {
            while (true) {
                filler.write(chunk);
            }
        } catch (IOException full) {
            // expected: the disk is now full
        }
    }

    void free(MemberProcess member) throws IOException {
        Files.deleteIfExists(disk(member.number()).resolve(FILLER));
    }

    /** Unmounts the disk of a member that is permanently gone. */
    void forget(MemberProcess member) throws IOException, InterruptedException {
        Commands.run("umount", "--lazy", disk(member.number()).toString());
    }

    /** Copies the member's data to its output directory for later inspection. */
    void keep(MemberProcess member) throws IOException, InterruptedException {
        if (Files.exists(member.data()) && Files.exists(member.home())) {
            Commands.run("cp", "-r", member.data().toString(), member.home().toString());
        }
    }

    private Path disk(int number) {
        return folder.resolve(String.valueOf(number));
    }
}
