package dev.pando.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Opens files for direct I/O ({@code O_DIRECT}) where the operating system and the disk support it. Thread-safe. Used
 * for log writes and one-time reads. Direct I/O saves a copy and a page allocation per page, and evicts nothing from
 * the page cache. It needs the optional module {@code jdk.unsupported}.
 */
final class FileDiskDirectIo {
    /**
     * The system property that disables direct I/O when {@code false}, for file systems that only claim to support it.
     */
    private static final String PROPERTY = "pando.uncachedWriting";

    /** Null if direct I/O is disabled or unavailable. */
    private static final @Nullable OpenOption DIRECT =
            "false".equals(System.getProperty(PROPERTY)) ? null : findOption();

    /** The last device found to have a compatible block size. Cached because the check scans all mounts. */
    private volatile @Nullable Object compatibleDevice;

    /** Uses reflection, because javac's warning about this class cannot be suppressed. Logs if the class is missing. */
    private static @Nullable OpenOption findOption() {
        try {
            Class<?> options = Class.forName("com.sun.nio.file.ExtendedOpenOption");
            return (OpenOption) options.getField("DIRECT").get(null);
        } catch (ReflectiveOperationException e) {
            LoggerFactory.getLogger(FileDisk.class)
                    .info("Direct I/O is unavailable without the module jdk.unsupported, so storage uses buffered I/O."
                            + " Durability is the same. To use direct I/O, pass --add-modules jdk.unsupported to java"
                            + " or jlink.");
            return null;
        }
    }

    /** Opens a file for direct I/O. Returns null if that is not possible; the caller then opens the file normally. */
    @Nullable FileChannel open(Path path, StandardOpenOption mode) throws IOException {
        if (DIRECT == null) {
            return null;
        }
        try {
            return isBlockSizeCompatible(path) ? FileChannel.open(path, mode, DIRECT) : null;
        } catch (NoSuchFileException e) {
            throw e;
        } catch (IOException | UnsupportedOperationException e) {
            return null; // any other problem with the file surfaces when it is opened normally
        }
    }

    private boolean isBlockSizeCompatible(Path file) throws IOException {
        Object device = deviceOf(file);
        if (device != null && device.equals(compatibleDevice)) {
            return true;
        }
        boolean isCompatible = Disk.BLOCK_BYTES % Files.getFileStore(file).getBlockSize() == 0;
        compatibleDevice = isCompatible ? device : null;
        return isCompatible;
    }

    /** Returns the ID of a file's device. Where there is none, the file's directory stands in for it. */
    private static @Nullable Object deviceOf(Path file) throws IOException {
        boolean hasDevices = file.getFileSystem().supportedFileAttributeViews().contains("unix");
        return hasDevices ? Files.getAttribute(file, "unix:dev") : file.getParent();
    }
}
