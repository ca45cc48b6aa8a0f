package dev.pando.cli.lab.chaos;

import dev.pando.cli.lab.process.MemberProcess;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A small disk for each member, in memory, which can be filled. Only within an {@link NamespaceSandbox}: nobody else sees them, and they are
 * gone with it. For one thread.
 */
final class Disks {
    /** Some times what a member needs for its log, a snapshot and the next one. */
    private static final long BASE_BYTES = 16 << 20;

    private static final String FILLER = "filler";
    private static final int LARGE_PIECE_BYTES = 64 << 10;
    private static final int SMALL_PIECE_BYTES = 4 << 10;

    private final Path folder;
    private final long bytes;

    /**
     * @param folder for them; is made
     * @param keptBytes that a log which nobody compacts needs besides
     */
    Disks(Path folder, long keptBytes) {
        this.bytes = BASE_BYTES + keptBytes;
        this.folder = folder;
    }

    /** Makes one, and gives the place for the member's data on it. */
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

    /** There is no room for anything more, until something is deleted. */
    void fill(MemberProcess member) throws IOException {
        try (OutputStream filler = Files.newOutputStream(
                disk(member.number()).resolve(FILLER), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            fill(filler, LARGE_PIECE_BYTES);
            fill(filler, SMALL_PIECE_BYTES);
        }
    }

    private static void fill(OutputStream filler, int pieceBytes) {
        byte[] piece = new byte[pieceBytes];
        try {
            while (true) {
                filler.write(piece);
            }
        } catch (IOException full) {
            // that was the aim
        }
    }

    void free(MemberProcess member) throws IOException {
        Files.deleteIfExists(disk(member.number()).resolve(FILLER));
    }

    /** A member has gone for good. */
    void forget(MemberProcess member) throws IOException, InterruptedException {
        Commands.run("umount", "--lazy", disk(member.number()).toString());
    }

    /** Copies what a member has to its folder, for people. */
    void keep(MemberProcess member) throws IOException, InterruptedException {
        if (Files.exists(member.data()) && Files.exists(member.home())) {
            Commands.run("cp", "-r", member.data().toString(), member.home().toString());
        }
    }

    private Path disk(int number) {
        return folder.resolve(String.valueOf(number));
    }
}
