package dev.pando.rocksdb;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/** Loads RocksDB's native library, and explains a failure. Thread-safe. */
final class NativeLibrary {
    private static final String VARIABLE = "ROCKSDB_SHAREDLIB_DIR";

    /** Null if the library is loaded. Kept because RocksDB reports a second attempt only as a timeout. */
    @SuppressWarnings("StaticAssignmentOfThrowable") // never thrown itself, but only as the cause of a new exception
    private static final @Nullable Throwable FAILURE = tryLoad();

    private NativeLibrary() {}

    private static @Nullable Throwable tryLoad() {
        try {
            if (System.getenv(VARIABLE) == null) {
                loadFromTemporaryCopy();
            }
            RocksDB.loadLibrary();
            return null;
        } catch (IOException | LinkageError | RuntimeException e) {
            return e;
        }
    }

    /** RocksDB deletes its copy of the library only at a graceful exit, so each killed process would leave one. */
    private static void loadFromTemporaryCopy() throws IOException {
        Path directory = Files.createTempDirectory("pando-rocksdb-");
        try {
            NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
        } finally {
            delete(directory);
        }
    }

    private static void delete(Path directory) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                Files.delete(file);
            }
            Files.delete(directory);
        } catch (IOException e) {
            // Windows cannot delete a library that is loaded, which is no reason to fail.
        }
    }

    /** @throws UncheckedIOException if the library could not be loaded */
    static void require() {
        if (FAILURE == null) {
            return;
        }
        String directory = System.getenv().getOrDefault(VARIABLE, System.getProperty("java.io.tmpdir"));
        throw new UncheckedIOException(
                "RocksDB cannot load its native library from " + directory + ". That directory must be writable, and"
                        + " must not be mounted noexec. To choose another, set the environment variable " + VARIABLE
                        + ". The error was: " + FAILURE.getMessage(),
                new IOException(FAILURE));
    }
}
