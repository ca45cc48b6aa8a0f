package dev.pando.jdbc.internal.connection;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;

import dev.pando.jdbc.internal.wire.ValueReader;
import dev.pando.jdbc.internal.wire.ValueWriter;
import dev.pando.sqlite.internal.connection.DiskSpace;
import dev.pando.sqlite.internal.jdbc.Overflow;
import dev.pando.sqlite.internal.jdbc.Rows;
import dev.pando.storage.DiskFullException;
import java.io.DataInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the {@link Overflow} of one result in a private temporary file, which the operating system deletes even after a
 * crash. It uses streams, because an interrupt would close a channel. One thread uses it at a time.
 */
final class ResultFile implements Overflow.Source {
    private static final Logger log = LoggerFactory.getLogger(ResultFile.class);

    /** Hashes the rows as {@link #fill} does, and keeps none. */
    static final Overflow.Spill DIGEST_ONLY = result -> {
        try {
            return copy(result, OutputStream.nullOutputStream(), new NoRows());
        } catch (IOException e) {
            throw new IllegalStateException("A stream that discards its bytes has failed.", e);
        }
    };

    private final Path directory;
    private final CallLimits limits;

    /** Null unless the file exists. */
    private @Nullable DataInputStream in;

    /** Reads from {@link #in}, and is null when that is. */
    private @Nullable ValueReader rows;

    /** Why the rows are gone, once they are. */
    private String endReason = "it is closed";

    ResultFile(Path directory, CallLimits limits) {
        this.directory = directory;
        this.limits = limits;
    }

    /** Writes the current row of a result, and all later ones. The caller closes this file, also after a failure. */
    Overflow fill(ResultSet result) throws SQLException {
        try (OutputStream out = create()) {
            return copy(result, new WithinSpace(out, new DiskSpace(directory)), this);
        } catch (IOException e) {
            throw Errors.ofResultFile(directory, e);
        }
    }

    private OutputStream create() throws IOException {
        Path file = Files.createTempFile(directory, "result-", ".tmp");
        OutputStream out = null;
        try {
            out = Files.newOutputStream(file);
            DataInputStream blocks = new DataInputStream(Files.newInputStream(file, DELETE_ON_CLOSE));
            in = blocks;
            rows = new ValueReader(() -> readBlock(blocks));
            return out;
        } catch (IOException e) {
            if (out != null) {
                out.close();
            }
            Files.deleteIfExists(file);
            throw e;
        }
    }

    private static Overflow copy(ResultSet result, OutputStream target, Overflow.Source source)
            throws IOException, SQLException {
        Digest digest = new Digest();
        OutputStream blocks = digest.adding(target);
        ValueWriter out = new ValueWriter((block, length) -> writeBlock(blocks, block, length));
        long count = 0;
        boolean hasRow = true;
        while (hasRow) {
            out.putRow(Rows.undecodedRowOf(result, _ -> {}));
            count++;
            hasRow = result.next();
        }
        out.flush();
        return new Overflow(count, digest.finish(), source);
    }

    private static void writeBlock(OutputStream out, byte[] block, int length) throws IOException {
        out.write(ByteBuffer.allocate(Integer.BYTES).putInt(length).array());
        out.write(block, 0, length);
    }

    private static byte[] readBlock(DataInputStream in) throws IOException {
        byte[] length = new byte[Integer.BYTES];
        in.readFully(length);
        byte[] block = new byte[ByteBuffer.wrap(length).getInt()];
        in.readFully(block);
        return block;
    }

    @Override
    public List<@Nullable Object> take() throws SQLException {
        limits.requireNotStopped();
        if (rows == null) {
            throw Errors.endedResult(endReason);
        }
        try {
            return rows.row();
        } catch (IOException e) {
            end("its temporary file could not be read");
            throw Errors.ofResultFile(directory, e);
        }
    }

    boolean isOpen() {
        return in != null;
    }

    /** Deletes the file, and makes further reads fail. */
    void end(String reason) {
        endReason = reason;
        close();
    }

    @Override
    public void close() {
        DataInputStream open = in;
        in = null;
        rows = null;
        if (open == null) {
            return;
        }
        try {
            open.close();
        } catch (IOException e) {
            log.warn("Could not delete the temporary file of a result in {}.", directory, e);
        }
    }

    private static final class NoRows implements Overflow.Source {
        @Override
        public List<@Nullable Object> take() {
            throw new IllegalStateException("This result was read only to be compared.");
        }

        @Override
        public void close() {}
    }

    /** Fails before the disk counts as full, which would make the member reject every write. */
    private static final class WithinSpace extends FilterOutputStream {
        private static final int CHECK_INTERVAL_BYTES = 1 << 20;

        private final DiskSpace space;

        /** How much may be written before the next check. */
        private long allowedBytes;

        WithinSpace(OutputStream out, DiskSpace space) {
            super(out);
            this.space = space;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            if (length > allowedBytes) {
                allowedBytes = Math.min(space.spareBytes(), Math.max(length, CHECK_INTERVAL_BYTES));
            }
            if (length > allowedBytes) {
                throw new DiskFullException("The disk is full.");
            }
            allowedBytes -= length;
            out.write(bytes, offset, length);
        }
    }
}
