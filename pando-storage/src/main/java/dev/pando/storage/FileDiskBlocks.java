package dev.pando.storage;

import com.sun.nio.file.ExtendedOpenOption;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Writing, and reading what is read but once, past the system's cache ({@code O_DIRECT}), where the system and the file's disk have that. It spares each page of a
 * log one copy and the search for memory for it, and leaves what others have in the cache alone.
 */
final class FileDiskBlocks {
    /** A system property: {@code false} has everything go through the cache, for file systems that only claim to do without. */
    private static final String SWITCH = "pando.uncachedWriting";

    private static final boolean IS_WANTED = !"false".equals(System.getProperty(SWITCH));

    /** The last folder whose disk's blocks were found to fit: to find that out, all that is mounted is gone through. */
    private volatile @Nullable Path fitting;

    /** Null where it can't be done: then a file is opened as any other. */
    @Nullable FileChannel open(Path path, StandardOpenOption use) throws IOException {
        if (!IS_WANTED) {
            return null;
        }
        try {
            return doBlocksFit(path) ? FileChannel.open(path, use, ExtendedOpenOption.DIRECT) : null;
        } catch (NoSuchFileException e) {
            throw e;
        } catch (IOException | UnsupportedOperationException e) {
            return null; // whatever is wrong with the file besides shows when it is opened as any other
        }
    }

    private boolean doBlocksFit(Path file) throws IOException {
        Path folder = file.getParent();
        if (folder != null && folder.equals(fitting)) {
            return true;
        }
        boolean doFit = Disk.BLOCK_BYTES % Files.getFileStore(file).getBlockSize() == 0;
        fitting = doFit ? folder : null;
        return doFit;
    }
}
