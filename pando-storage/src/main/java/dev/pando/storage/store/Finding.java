package dev.pando.storage.store;

import dev.pando.storage.StorageException;
import java.nio.file.Path;

/**
 * A problem or observation about a file in a data directory, reported to the operator.
 *
 * @param weight the severity
 * @param file the file concerned
 * @param offset the byte offset of the structure concerned
 * @param index the first affected entry; 0 if unknown or if no entry is affected
 * @param what a sentence that describes the finding
 */
public record Finding(Weight weight, Path file, long offset, long index, String what) {

    /** The severity of a finding. */
    public enum Weight {
        /** Harmless, such as the remains of a crash that the next start cleans up. */
        NOTE,
        /** Corruption: data that was durable has changed or is missing. */
        DAMAGE,
        /** The file has a format that this version does not support, so its contents cannot be checked. */
        UNKNOWN_FORMAT
    }

    public static Finding note(Path file, long offset, long index, String what) {
        return new Finding(Weight.NOTE, file, offset, index, what);
    }

    public static Finding damage(Path file, long offset, long index, String what) {
        return new Finding(Weight.DAMAGE, file, offset, index, what);
    }

    /** Converts the exception from a failed attempt to read a file into a finding. */
    public static Finding of(StorageException failure, Path file) {
        if (failure instanceof CorruptLogException damage) {
            return damage(damage.file(), damage.offset(), damage.index(), damage.what());
        }
        Weight weight = failure instanceof UnknownFormatException ? Weight.UNKNOWN_FORMAT : Weight.DAMAGE;
        return new Finding(weight, file, 0, 0, String.valueOf(failure.getMessage()));
    }

    public boolean isDamage() {
        return weight == Weight.DAMAGE;
    }
}
