package dev.pando.jdbc.internal.store;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the state of the database after a commit, in the same way on every member. Two members may prepare
 * different commits on top of one state, so the number of commits alone would be ambiguous.
 *
 * @param number how many commits the state includes
 * @param tag a unique value that the member chose for the last commit of a transaction
 */
public record Head(long number, long tag) {
    /** The record that holds the head. Its name sorts before those of the request keys' expiries. */
    static final String RECORD = "head";

    /** Returns the state after a transaction's commit. */
    public Head next(long commitTag) {
        return new Head(number + 1, commitTag);
    }

    /** Returns the state after a handler's changes. No transaction builds on those before they are applied. */
    Head afterHandler() {
        return next(tag);
    }

    byte[] encode() {
        return ByteBuffer.allocate(2 * Long.BYTES).putLong(number).putLong(tag).array();
    }

    /** @param record null before the first commit */
    static Head decode(byte @Nullable [] record) {
        if (record == null) {
            return new Head(0, 0);
        }
        ByteBuffer in = ByteBuffer.wrap(record);
        return new Head(in.getLong(), in.getLong());
    }
}
