package dev.pando.runtime.snapshot;

import dev.pando.StateMachine;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.Failures;
import dev.pando.runtime.session.ResultCache;
import dev.pando.runtime.session.Session;
import dev.pando.runtime.session.SessionTable;
import dev.pando.storage.StorageException;
import dev.pando.storage.store.SnapshotStore;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the content of a snapshot ({@code docs/reference/storage-format.md}). The client sessions at the
 * snapshot's index come first. They are followed either by the events (byte arrays) that the application passed to
 * {@code Log.compact}, or by the cached command results and the state of each state machine. Runs on the calling
 * thread.
 */
public final class SnapshotCodec {
    /** The maximum size of one event. */
    static final int MAX_EVENT_BYTES = 64 << 20;

    private static final int FORMAT = 2;
    private static final int TYPE_EVENTS = 0;
    private static final int TYPE_MACHINES = 1;
    private static final int END = -1;
    private static final int BUFFER_BYTES = 64 << 10;

    private SnapshotCodec() {}

    /**
     * Writes a complete snapshot of events that the application supplies.
     *
     * @param abortCheck runs for every event, and abandons the snapshot by throwing
     */
    public static void write(
            SnapshotStore.Writer writer, SessionTable sessions, Iterable<byte[]> events, Runnable abortCheck)
            throws IOException {
        DataOutputStream out = begin(writer, sessions, TYPE_EVENTS);
        Iterator<byte[]> remaining = Failures.callApplication(events::iterator);
        while (Failures.callApplication(remaining::hasNext)) {
            abortCheck.run();
            byte[] event = Objects.requireNonNull(
                    Failures.callApplication(remaining::next),
                    "A snapshot event is missing: the events must not contain null elements.");
            if (event.length > MAX_EVENT_BYTES) {
                throw new IllegalArgumentException("A snapshot event has " + event.length + " bytes, but the limit is "
                        + MAX_EVENT_BYTES + ". Split it into several events.");
            }
            out.writeInt(event.length);
            out.write(event);
        }
        out.writeInt(END);
        out.flush();
    }

    /** Writes a snapshot of state machines, one after the other. One thread at a time uses it. */
    public static final class MachineOutput {
        private final DataOutputStream out;
        private final Runnable abortCheck;

        /** @param abortCheck runs for every write of a state machine, and abandons the snapshot by throwing */
        public MachineOutput(
                SnapshotStore.Writer writer,
                SessionTable sessions,
                List<ResultCache.Result> results,
                int machineCount,
                Runnable abortCheck)
                throws IOException {
            this.abortCheck = abortCheck;
            this.out = begin(writer, sessions, TYPE_MACHINES);
            out.writeInt(results.size());
            for (ResultCache.Result result : results) {
                out.writeLong(result.session());
                out.writeLong(result.sequence());
                out.writeInt(result.encoded().length);
                out.write(result.encoded());
            }
            out.writeInt(machineCount);
        }

        public void write(String name, StateMachine.View view) throws IOException {
            abortCheck.run();
            out.writeUTF(name);
            BlockOutputStream blocks = new BlockOutputStream(out, abortCheck);
            try {
                view.writeTo(blocks);
            } catch (StorageException e) {
                throw e;
            } catch (IOException e) {
                throw new UncheckedIOException("State machine '" + name + "' failed to write its snapshot: " + e, e);
            }
            blocks.end();
        }

        public void flush() throws IOException {
            out.flush();
        }
    }

    /** Writes a complete snapshot with the events of another, which has not been read yet, and with other sessions. */
    public static void copyEvents(Input from, SnapshotStore.Writer writer, SessionTable sessions) throws IOException {
        from.sessions();
        from.hasStateMachines();
        DataOutputStream out = begin(writer, sessions, TYPE_EVENTS);
        from.rest().transferTo(out);
        out.flush();
    }

    private static DataOutputStream begin(SnapshotStore.Writer writer, SessionTable sessions, int type)
            throws IOException {
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(stream(writer), BUFFER_BYTES));
        out.writeByte(FORMAT);
        writeSessions(out, sessions);
        out.writeByte(type);
        return out;
    }

    /** Frames a state machine's output, whose length is unknown in advance, as blocks that end with an empty one. */
    private static final class BlockOutputStream extends OutputStream {
        private final DataOutputStream out;
        private final Runnable abortCheck;
        private final byte[] block = new byte[BUFFER_BYTES];
        private int filled;

        BlockOutputStream(DataOutputStream out, Runnable abortCheck) {
            this.out = out;
            this.abortCheck = abortCheck;
        }

        @Override
        public void write(int one) throws IOException {
            abortCheck.run();
            if (filled == block.length) {
                flushBlock();
            }
            block[filled++] = (byte) one;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            abortCheck.run();
            int from = offset;
            int remaining = length;
            while (remaining > 0) {
                if (filled == block.length) {
                    flushBlock();
                }
                int count = Math.min(remaining, block.length - filled);
                System.arraycopy(bytes, from, block, filled, count);
                filled += count;
                from += count;
                remaining -= count;
            }
        }

        private void flushBlock() throws IOException {
            out.writeInt(filled);
            out.write(block, 0, filled);
            filled = 0;
        }

        void end() throws IOException {
            abortCheck.run(); // the state machine may have swallowed the exception
            if (filled > 0) {
                flushBlock();
            }
            out.writeInt(0);
        }
    }

    public static void writeSessions(DataOutputStream out, SessionTable sessions) throws IOException {
        List<Session> all = sessions.sorted();
        out.writeInt(all.size());
        for (Session session : all) {
            writeSession(out, session);
        }
    }

    public static SessionTable readSessions(DataInputStream in) throws IOException {
        int count = in.readInt();
        List<Session> sessions = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            sessions.add(readSession(in));
        }
        return SessionTable.of(sessions);
    }

    private static Session readSession(DataInputStream in) throws IOException {
        long id = in.readLong();
        MemberId owner = in.readBoolean() ? new MemberId(in.readLong(), in.readLong()) : null;
        long ttlMs = in.readLong();
        long openedIndex = in.readLong();
        long lastSequence = in.readLong();
        long lastIndex = in.readLong();
        long lastTimeMs = in.readLong();
        int count = in.readUnsignedShort();
        List<Session.Run> runs = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            runs.add(new Session.Run(in.readLong(), in.readInt(), in.readLong(), in.readLong()));
        }
        return new Session(id, owner, ttlMs, openedIndex, lastSequence, lastIndex, lastTimeMs, runs);
    }

    private static void writeSession(DataOutputStream out, Session session) throws IOException {
        MemberId owner = session.owner();
        out.writeLong(session.id());
        out.writeBoolean(owner != null);
        if (owner != null) {
            out.writeLong(owner.high());
            out.writeLong(owner.low());
        }
        out.writeLong(session.ttlMs());
        out.writeLong(session.openedIndex());
        out.writeLong(session.lastSequence());
        out.writeLong(session.lastIndex());
        out.writeLong(session.lastTimeMs());
        List<Session.Run> runs = session.runs();
        out.writeShort(runs.size());
        for (Session.Run run : runs) {
            out.writeLong(run.firstSequence());
            out.writeInt(run.count());
            out.writeLong(run.firstIndex());
            out.writeLong(run.term());
        }
    }

    /** Reads a snapshot's content sequentially from the start. Not thread-safe. */
    public static final class Input {
        private final DataInputStream in;

        /** The number of state machines not yet read. */
        private int machinesLeft;

        /** @throws StorageException if this version does not support the snapshot's format */
        public Input(SnapshotStore.Reader reader) throws IOException {
            this(stream(reader), reader.snapshot().point().index());
        }

        /** @param index the last index that the snapshot covers, for error messages */
        public Input(InputStream content, long index) throws IOException {
            in = new DataInputStream(new BufferedInputStream(content, BUFFER_BYTES));
            int format = in.readUnsignedByte();
            if (format != FORMAT) {
                throw new StorageException("The snapshot up to index "
                        + index + " has content format " + format
                        + ", but this version supports only format " + FORMAT
                        + ". It was written by a different version of Pando.");
            }
        }

        /** Reads the client sessions. Must be called first. */
        public SessionTable sessions() throws IOException {
            return readSessions(in);
        }

        /** Returns whether the snapshot holds state machines rather than events. Call after {@link #sessions}. */
        public boolean hasStateMachines() throws IOException {
            int type = in.readUnsignedByte();
            if (type != TYPE_EVENTS && type != TYPE_MACHINES) {
                throw new StorageException(
                        "The snapshot has content type " + type + ", which this version of Pando does not support.");
            }
            return type == TYPE_MACHINES;
        }

        /** Returns the bytes that have not been read yet. */
        InputStream rest() {
            return in;
        }

        /** Reads the cached command results, which come first in a snapshot of state machines. */
        public ResultCache results() throws IOException {
            return results(new ResultCache());
        }

        /** Like {@link #results()}, into an empty cache with its own limit. */
        public ResultCache results(ResultCache results) throws IOException {
            int count = in.readInt();
            for (int i = 0; i < count; i++) {
                long session = in.readLong();
                long sequence = in.readLong();
                results.add(session, sequence, bytes(in.readInt()));
            }
            machinesLeft = in.readInt();
            return results;
        }

        /**
         * Returns the name of the next state machine, whose {@link #content} follows. Returns null at the end, when the
         * whole snapshot has been verified.
         */
        public @Nullable String machine() throws IOException {
            if (machinesLeft == 0) {
                checkAtEnd();
                return null;
            }
            machinesLeft--;
            return in.readUTF();
        }

        /** Returns the state that the state machine wrote. The caller must read it to the end. */
        public InputStream content() {
            return content(() -> {});
        }

        /** @param abortCheck runs for every read, and abandons the restore by throwing */
        public InputStream content(Runnable abortCheck) {
            return new InputStream() {
                private int remaining;
                private boolean isAtEnd;

                private boolean hasMore() throws IOException {
                    abortCheck.run();
                    if (remaining == 0 && !isAtEnd) {
                        remaining = in.readInt();
                        isAtEnd = remaining == 0;
                        if (remaining < 0 || remaining > BUFFER_BYTES) {
                            throw new StorageException(
                                    "A snapshot block has an invalid length: " + remaining + " bytes.");
                        }
                    }
                    return !isAtEnd;
                }

                @Override
                public int read() throws IOException {
                    if (!hasMore()) {
                        return -1;
                    }
                    remaining--;
                    return in.readUnsignedByte();
                }

                @Override
                public int read(byte[] target, int offset, int length) throws IOException {
                    if (length == 0) {
                        return 0;
                    }
                    if (!hasMore()) {
                        return -1;
                    }
                    int count = Math.min(length, remaining);
                    in.readFully(target, offset, count);
                    remaining -= count;
                    return count;
                }
            };
        }

        private void checkAtEnd() throws IOException {
            if (in.read() >= 0) {
                throw new StorageException("The snapshot has unexpected data after the end of its content.");
            }
        }

        private byte[] bytes(int length) throws IOException {
            if (length < 0 || length > MAX_EVENT_BYTES) {
                throw new StorageException("A snapshot event has an invalid length: " + length + " bytes.");
            }
            byte[] bytes = in.readNBytes(length);
            if (bytes.length < length) {
                throw new EOFException("The snapshot is truncated: it ends in the middle of an event.");
            }
            return bytes;
        }

        /** Returns the next event, or null at the end, when the whole snapshot has been verified. */
        public byte @Nullable [] event() throws IOException {
            int length = in.readInt();
            if (length == END) {
                checkAtEnd();
                return null;
            }
            return bytes(length);
        }
    }

    /** Returns a stream that appends to a snapshot's content. */
    public static OutputStream stream(SnapshotStore.Writer writer) {
        return new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                write(new byte[] {(byte) one}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                writer.write(ByteBuffer.wrap(bytes, offset, length));
            }
        };
    }

    /** Returns a stream of a snapshot's content. */
    public static InputStream stream(SnapshotStore.Reader reader) {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                return length == 0 ? 0 : reader.read(ByteBuffer.wrap(bytes, offset, length));
            }
        };
    }
}
