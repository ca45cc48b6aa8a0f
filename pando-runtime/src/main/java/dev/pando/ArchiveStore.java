package dev.pando;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.NoSuchFileException;
import java.util.List;

/**
 * The place that holds an archive: a flat set of named objects that never change. A name is a folder, a slash and a
 * file name, in ASCII letters, digits, dots and hyphens. Implementations are thread-safe, retry what may succeed on
 * another attempt, bound their waits, and put no credentials in a message.
 *
 * @apiNote Extension point.
 */
public interface ArchiveStore extends Closeable {
    /**
     * An object in a store.
     *
     * @param bytes its size
     */
    record Item(String name, long bytes) {}

    /** Writes an object's content, whose size is not known in advance. */
    interface Content {
        /** Is called at most once, and does not close the stream. */
        void writeTo(OutputStream out) throws IOException;
    }

    /** Opens the stores of one kind of URL. Pando finds providers with {@link java.util.ServiceLoader}. */
    interface Provider {
        /** Returns the scheme in lower case, such as {@code s3}. */
        String scheme();

        /**
         * Returns a store, without contacting it.
         *
         * @param location has this provider's scheme, and neither user information nor a query
         * @throws IllegalArgumentException if the location is invalid
         */
        ArchiveStore open(URI location);
    }

    /** Stores an object durably. It appears only once it is complete, and replaces any object of that name. */
    void put(String name, Content content) throws IOException;

    /**
     * Opens an object. If the transfer breaks off, the stream throws instead of ending early.
     *
     * @throws NoSuchFileException if the object does not exist
     */
    InputStream open(String name) throws IOException;

    /**
     * Returns all complete objects in a folder, in any order. The result may have objects that are not Pando's.
     *
     * @param folder without a slash, or empty for all folders
     */
    List<Item> list(String folder) throws IOException;

    /** Deletes objects, in any order. An object that does not exist is no error. */
    void delete(List<String> names) throws IOException;

    /** Deletes what a killed process has left of its uploads to a folder, if that is more than a day old. */
    void deleteAbandonedUploads(String folder) throws IOException;
}
