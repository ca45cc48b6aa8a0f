package dev.pando.jdbc.internal.member;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import dev.pando.jdbc.internal.store.PlainFiles;
import dev.pando.runtime.bootstrap.ThrowawayDisk;
import dev.pando.storage.Disk;
import dev.pando.storage.FileDisk;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The temporary directory of a {@link ThrowawayDatabase}. If nothing has deleted it, the JVM does so when it exits. A
 * killed JVM cannot, so each JVM's first directory removes those whose lock is free. Thread-safe.
 */
final class ScratchDirectory {
    private static final Logger log = LoggerFactory.getLogger(ScratchDirectory.class);

    private static final String PREFIX = "pando-throwaway-";
    private static final String LOCK = "lock";

    /** Created only once the lock is held, so that no other process takes a new directory for an abandoned one. */
    private static final String DATA = "data";

    private static final AtomicBoolean hasSwept = new AtomicBoolean();

    private final Path root;
    private final Disk.Lock lock;
    private final Thread hook = new Thread(this::onExit, "pando-jdbc-throwaway");
    private volatile boolean isExiting;

    private ScratchDirectory(Path root, Disk.Lock lock) {
        this.root = root;
        this.lock = lock;
    }

    static ScratchDirectory create() {
        ScratchDirectory directory;
        try {
            directory = open(Files.createTempDirectory(PREFIX).toAbsolutePath().normalize());
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "Could not create a throwaway database in " + System.getProperty("java.io.tmpdir")
                            + ". Set java.io.tmpdir to a writable directory. Cause: " + e,
                    e);
        }
        try {
            Runtime.getRuntime().addShutdownHook(directory.hook);
        } catch (IllegalStateException e) {
            directory.onExit();
        }
        boolean isFirst = hasSwept.compareAndSet(false, true);
        if (isFirst) {
            directory.deleteAbandonedSiblings();
        }
        return directory;
    }

    private static ScratchDirectory open(Path root) throws IOException {
        ScratchDirectory directory;
        try {
            directory = new ScratchDirectory(root, new FileDisk().lock(root.resolve(LOCK)));
        } catch (IOException | RuntimeException e) {
            PlainFiles.deleteQuietly(root);
            throw e;
        }
        try {
            Files.createDirectory(directory.data());
        } catch (IOException e) {
            directory.delete();
            throw e;
        }
        return directory;
    }

    /** Returns the member's data directory. */
    Path data() {
        return root.resolve(DATA);
    }

    Disk disk() {
        return new ThrowawayDisk(this::onNewPath);
    }

    /** Called once the member has stopped. */
    void delete() {
        try (Disk.Lock _ = lock) {
            PlainFiles.deleteQuietly(data());
        } catch (IOException e) {
            log.debug("Could not release the lock of {}.", root, e);
        }
        PlainFiles.deleteQuietly(root);
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM is shutting down, so the hook has started.
        }
    }

    /** Called once the member has started, because SQLite creates its files without the {@link #disk}. */
    void onStarted() {
        onNewPath(root);
    }

    /** The application's shutdown hooks may still use the database. {@link File#deleteOnExit} waits for all of them. */
    private void onExit() {
        isExiting = true;
        onNewPath(root);
    }

    private void onNewPath(Path path) {
        if (!isExiting) {
            return;
        }
        try {
            deleteOnExit(path.toFile());
        } catch (IllegalStateException e) {
            // The hooks have ended, so a later JVM deletes what remains.
        }
    }

    /** The JVM deletes in reverse order, so a directory comes before its files. */
    private static void deleteOnExit(File file) {
        file.deleteOnExit();
        File[] children = file.listFiles();
        if (children == null) {
            return;
        }
        for (File child : children) {
            deleteOnExit(child);
        }
    }

    private void deleteAbandonedSiblings() {
        try (DirectoryStream<Path> siblings = Files.newDirectoryStream(root.resolveSibling("."), PREFIX + "*")) {
            UserPrincipal user = Files.getOwner(root);
            for (Path sibling : siblings) {
                deleteIfAbandoned(sibling, user);
            }
        } catch (IOException | DirectoryIteratorException | UnsupportedOperationException e) {
            log.debug("Could not look for abandoned throwaway databases beside {}.", root, e);
        }
    }

    /** Every user can write to the temporary directory, so this follows no link and touches only the user's own. */
    private static void deleteIfAbandoned(Path other, UserPrincipal user) {
        try {
            boolean isOwn = Files.isDirectory(other, NOFOLLOW_LINKS)
                    && Files.getOwner(other, NOFOLLOW_LINKS).equals(user);
            if (isOwn && Files.isDirectory(other.resolve(DATA), NOFOLLOW_LINKS)) {
                new ScratchDirectory(other, new FileDisk().lock(other.resolve(LOCK))).delete();
            }
        } catch (IOException e) {
            // The directory is in use, or another process has just deleted it.
        }
    }
}
