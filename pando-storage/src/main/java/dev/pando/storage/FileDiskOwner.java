package dev.pando.storage;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pando.storage.internal.LockFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The file that names the process that has locked a data directory. It proves ownership even after the operating system
 * has dropped that process's locks.
 *
 * <p>The process id only says where to look: the file counts only while that process has this very file open. A reused
 * id, a file left by a killed process, and a copy of the file therefore never count.
 */
final class FileDiskOwner {
    private static final int MAX_BYTES = 32;

    private FileDiskOwner() {}

    /** Names this process as the owner. The file needs no fsync, because no owner survives a crash of the host. */
    static void write(FileChannel channel) throws IOException {
        channel.write(US_ASCII.encode(ProcessHandle.current().pid() + "\n"), 0);
    }

    /**
     * Returns whether the file names another process that has it open. Returns false if that cannot be determined:
     * without {@code /proc}, or if the process belongs to another user or PID namespace.
     */
    static boolean isHeldByAnotherProcess(Path file, FileChannel channel) {
        try {
            ByteBuffer text = ByteBuffer.allocate(MAX_BYTES);
            channel.read(text, 0);
            long pid = Long.parseLong(US_ASCII.decode(text.flip()).toString().strip());
            return !isThisProcess(pid) && hasOpen(pid, file);
        } catch (IOException | NumberFormatException | DirectoryIteratorException e) {
            return false;
        }
    }

    /** A killed owner's id may now be that of a thread, under which {@code /proc} shows this process's open files. */
    private static boolean isThisProcess(long pid) {
        return pid == ProcessHandle.current().pid() || Files.exists(Path.of("/proc/self/task", Long.toString(pid)));
    }

    private static boolean hasOpen(long pid, Path file) throws IOException {
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(Path.of("/proc", Long.toString(pid), "fd"))) {
            for (Path descriptor : descriptors) {
                if (refersTo(descriptor, file)) {
                    return true;
                }
            }
            return false;
        }
    }

    private static boolean refersTo(Path descriptor, Path file) {
        try {
            // The name is compared first, so that no unrelated file system is accessed.
            return Files.readSymbolicLink(descriptor).endsWith(LockFiles.OWNER) && Files.isSameFile(descriptor, file);
        } catch (IOException e) {
            return false; // closed since it was listed
        }
    }
}
