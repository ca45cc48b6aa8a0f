package dev.pando.runtime.statemachine;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * Identifies the files from which a store's state has grown. Each call of a factory that writes to an empty directory
 * creates a new origin, and checkpoints pass it on. Stores with the same known origin have started from the same state.
 */
record Origin(long id) {
    /** The factory wrote nothing, or only what it writes on every member. */
    static final Origin EMPTY = new Origin(0);

    /** The state comes from a snapshot that records no origin. */
    static final Origin UNKNOWN = new Origin(1);

    static Origin ofFiles(long random) {
        return new Origin(Math.max(UNKNOWN.id + 1, random >>> 1));
    }

    static Origin readFrom(InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(Long.BYTES);
        return bytes.length < Long.BYTES
                ? UNKNOWN
                : new Origin(ByteBuffer.wrap(bytes).getLong());
    }

    void writeTo(OutputStream out) throws IOException {
        out.write(ByteBuffer.allocate(Long.BYTES).putLong(id).array());
    }

    /** Returns whether a follower with this origin may have another state than its leader. */
    boolean conflictsWith(Origin leaders) {
        return !equals(UNKNOWN) && !equals(leaders) && (hasFiles() || leaders.hasFiles());
    }

    boolean hasFiles() {
        return id > UNKNOWN.id;
    }
}
