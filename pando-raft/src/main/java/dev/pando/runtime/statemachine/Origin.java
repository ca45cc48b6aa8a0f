package dev.pando.runtime.statemachine;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * A state machine's factory may write files into its empty directory; see {@link InitialFiles}. Those files are not in
 * the log, so two members could start from different states. An origin identifies the files from which a state has
 * grown.
 *
 * <p>Each call of a factory that writes such files creates a new random origin. A member that restores a checkpoint
 * takes on the checkpoint's origin. Members with the same known origin have therefore started from the same state.
 */
record Origin(long id) {
    /** The factory wrote nothing, or only what it writes on every member. */
    static final Origin EMPTY = new Origin(0);

    /** The state comes from a snapshot that records no origin. */
    static final Origin UNKNOWN = new Origin(1);

    /** Returns a new origin, whose id is above those of the two constants. */
    static Origin ofFiles(long random) {
        long nonNegative = random >>> 1;
        return new Origin(Math.max(UNKNOWN.id + 1, nonNegative));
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
    boolean conflictsWith(Origin leaderOrigin) {
        if (equals(UNKNOWN) || equals(leaderOrigin)) {
            return false;
        }
        return hasFiles() || leaderOrigin.hasFiles();
    }

    boolean hasFiles() {
        return id > UNKNOWN.id;
    }
}
