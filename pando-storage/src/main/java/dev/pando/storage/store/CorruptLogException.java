package dev.pando.storage.store;

import dev.pando.storage.StorageException;
import dev.pando.storage.internal.Remedies;
import java.nio.file.Path;

/**
 * Thrown when data that was once durable cannot be read back as it was written. Nothing has been changed on disk.
 *
 * <p>Never thrown for a write torn by a crash, which recovery cleans up automatically. See
 * {@code docs/reference/storage-format.md}.
 */
public class CorruptLogException extends StorageException {
    private static final long serialVersionUID = 1L;

    private final transient Path file;
    private final long offset;
    private final long index;
    private final String what;

    /**
     * Creates an exception for corruption in a member's stored data.
     *
     * @param file the corrupt file
     * @param offset the byte offset of the corrupt structure
     * @param index the first affected entry; 0 if unknown or if no entry is affected
     * @param what a sentence that describes the problem
     */
    public CorruptLogException(Path file, long offset, long index, String what) {
        this(file, offset, index, what, "Nothing was changed. Check the disk. " + Remedies.CORRUPT);
    }

    /**
     * Creates an exception for one or all of the log's files being absent. Most likely they were moved or are not
     * mounted.
     */
    public static CorruptLogException missing(Path file, String what) {
        return new CorruptLogException(
                file,
                0,
                0,
                what,
                "Nothing was changed. If the data was only moved or is not mounted, put it back. " + Remedies.CORRUPT);
    }

    /** @param remedy sentences that say what was done about the corruption and what to do next */
    public CorruptLogException(Path file, long offset, long index, String what, String remedy) {
        super(describe(file, offset, index, what) + " " + remedy);
        this.file = file;
        this.offset = offset;
        this.index = index;
        this.what = what;
    }

    private static String describe(Path file, long offset, long index, String what) {
        return file + " is corrupt at offset " + offset + (index > 0 ? " (entry " + index + ")" : "") + ": " + what;
    }

    /** Returns a sentence that says what is corrupt and how. Unlike the message, it does not include the remedy. */
    public String damage() {
        return describe(file, offset, index, what);
    }

    /** Returns the corrupt file. */
    public Path file() {
        return file;
    }

    /** Returns the byte offset at which the corrupt structure starts. */
    public long offset() {
        return offset;
    }

    /** Returns the index of the first affected entry; 0 if unknown or if no entry is affected. */
    public long index() {
        return index;
    }

    /** Returns a sentence that describes the problem, without its location. */
    public String what() {
        return what;
    }
}
