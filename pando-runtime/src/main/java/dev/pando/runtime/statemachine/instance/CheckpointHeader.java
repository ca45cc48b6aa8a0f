package dev.pando.runtime.statemachine.instance;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/** What a snapshot's stream holds for a state machine whose state is in a checkpoint's files. Immutable. */
public final class CheckpointHeader {
    private static final int UNUSED = 1;

    final Origin origin;
    private final boolean isUnused;

    public CheckpointHeader(Origin origin, boolean isUnused) {
        this.origin = origin;
        this.isUnused = isUnused;
    }

    public static CheckpointHeader readFrom(InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(Long.BYTES);
        if (bytes.length < Long.BYTES) {
            return new CheckpointHeader(Origin.UNKNOWN, false);
        }
        Origin origin = new Origin(ByteBuffer.wrap(bytes).getLong());
        return new CheckpointHeader(origin, in.read() == UNUSED);
    }

    public void writeTo(OutputStream out) throws IOException {
        out.write(ByteBuffer.allocate(Long.BYTES).putLong(origin.id()).array());
        if (isUnused) {
            out.write(UNUSED);
        }
    }

    /**
     * Returns whether the checkpoint holds only the files that the factory has written, in a store that declares no
     * initial data. A member that does not run the store ignores such a checkpoint.
     */
    public boolean isUnused() {
        return isUnused;
    }
}
