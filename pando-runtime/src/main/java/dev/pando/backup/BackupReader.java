package dev.pando.backup;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.configuration.CatalogEntry;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.InvalidEntryException;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.UnknownEntryException;
import dev.pando.core.membership.ClusterId;
import dev.pando.internal.Failures;
import dev.pando.storage.FileDisk;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a backup file: its snapshot, if any, and then its entries. Verifies its checksums and the order of its entries.
 * Not thread-safe.
 */
public final class BackupReader implements ContentReader {
    private final String name;
    private final BufferedInputStream buffered;
    private final CheckedInputStream checked;
    private final DataInputStream in;
    private final ClusterId cluster;
    private final SnapshotContent content = new SnapshotContent();
    private SnapshotPoint snapshot = SnapshotPoint.NONE;
    private long lastIndex;
    private long lastTerm;
    private long lastTimeMs;
    private int level = ProtocolLevel.LOWEST;
    private List<CatalogEntry> machines = List.of();
    private boolean isPolicyEnforced;
    private boolean isAtEnd;

    public interface Source {
        /** Opens the backup at its first byte. May be called more than once. */
        InputStream open() throws IOException;

        /** Returns the backup's name, for error messages. */
        String name();

        /** Returns the index that a restored cluster's id records, to tell the backups of one source apart. */
        default long originIndex(Summary summary) {
            return summary.trailerIndex();
        }

        static Source of(Path file) {
            return new Source() {
                @Override
                public InputStream open() throws IOException {
                    FileDisk.checkPath(file);
                    try {
                        return Files.newInputStream(file);
                    } catch (NoSuchFileException e) {
                        throw new IOException("The backup " + file + " does not exist. Check its path.", e);
                    } catch (AccessDeniedException e) {
                        throw new IOException(
                                "The backup " + file
                                        + " is not readable by this process. Only a backup's owner may read"
                                        + " it, so make the user of this process its owner.",
                                e);
                    }
                }

                @Override
                public String name() {
                    return file.toString();
                }
            };
        }
    }

    /**
     * What a backup holds.
     *
     * @param snapshotIndex the last index that its snapshot covers; 0 if it has none
     * @param level the protocol level that the log reached, which may be needed to read its entries
     * @param machines the latest catalog of state machines
     * @param isPolicyEnforced whether the cluster enforced an access policy; false if 0.7 or older wrote the backup
     */
    public record Summary(
            ClusterId cluster,
            long snapshotIndex,
            long lastIndex,
            long lastTerm,
            long lastTimeMs,
            int level,
            List<CatalogEntry> machines,
            boolean isPolicyEnforced) {

        /** Returns the index in the trailer, which counts the policy record. */
        public long trailerIndex() {
            return isPolicyEnforced ? lastIndex + 1 : lastIndex;
        }
    }

    private BackupReader(String name, InputStream source) throws IOException {
        this.name = name;
        this.buffered = new BufferedInputStream(source, 1 << 16);
        this.checked = new CheckedInputStream(buffered, new CRC32C());
        this.in = new DataInputStream(checked);
        byte[] magic = in.readNBytes(BackupFormat.magic().length);
        if (!Arrays.equals(magic, BackupFormat.magic())) {
            throw new BackupException(name + " is not a Pando backup: it has no backup header.", null, true);
        }
        try {
            int format = in.readInt();
            if (format != BackupFormat.LOG_ONLY && format != BackupFormat.WITH_SNAPSHOT) {
                String message = name + " is a backup of format " + format
                        + "; this version supports formats 1 and 2. It was made by a newer version of Pando: restore"
                        + " it with that version.";
                throw new BackupException(message, null, true);
            }
            cluster = new ClusterId(in.readLong(), in.readLong());
            if (format == BackupFormat.WITH_SNAPSHOT) {
                readSnapshotPoint();
            }
        } catch (EOFException e) {
            throw truncated("in its header", e);
        }
    }

    private void readSnapshotPoint() throws IOException {
        int length = in.readInt();
        if (length < 0 || length > BackupFormat.MAX_POINT_BYTES) {
            throw corrupt("its snapshot's header has an invalid length of " + length + " bytes");
        }
        byte[] encoded = in.readNBytes(length);
        int computed = (int) checked.getChecksum().getValue();
        if (in.readInt() != computed) {
            throw corrupt("the checksum of its header is wrong");
        }
        try {
            snapshot = BackupFormat.decodePoint(encoded);
        } catch (BufferUnderflowException e) {
            throw corrupt("its snapshot's header is incomplete");
        } catch (IllegalArgumentException e) {
            throw tooNew(1, e);
        }
        if (snapshot.index() < 1 || snapshot.term() < 1) {
            throw corrupt("its snapshot covers no entry");
        }
        lastIndex = snapshot.index();
        lastTerm = snapshot.term();
        lastTimeMs = snapshot.timeMs();
        adopt(snapshot.configuration().configuration());
    }

    /** Returns the cluster from which the backup was taken. */
    public ClusterId cluster() {
        return cluster;
    }

    /** Returns the log prefix that the backup's snapshot covers; {@link SnapshotPoint#NONE} if it has no snapshot. */
    @Override
    public SnapshotPoint snapshot() {
        return snapshot;
    }

    /** Returns the snapshot's content, which {@link #next} skips. Only the trailer's checksum verifies it. */
    @Override
    public InputStream snapshotContent() {
        return content;
    }

    private final class SnapshotContent extends InputStream {
        /** The unread bytes of the current block. */
        private int remaining;

        private boolean hasEnded;

        boolean isExhausted() {
            return hasEnded || snapshot.index() == 0;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            try {
                if (remaining == 0 && !isExhausted()) {
                    remaining = in.readInt();
                    hasEnded = remaining == 0;
                    if (remaining < 0 || remaining > BackupFormat.MAX_BLOCK_BYTES) {
                        throw corrupt("a block of its snapshot has an invalid length of " + remaining + " bytes");
                    }
                }
                if (isExhausted()) {
                    return length == 0 ? 0 : -1;
                }
                int count = Math.min(length, remaining);
                in.readFully(target, offset, count);
                remaining -= count;
                return count;
            } catch (EOFException e) {
                throw truncated("in its snapshot", e);
            }
        }
    }

    /** @throws BackupException if the source does not start with a backup header of a supported format */
    public static BackupReader open(Source source) throws IOException {
        InputStream stream = source.open();
        try {
            return new BackupReader(source.name(), stream);
        } catch (IOException | RuntimeException | Error e) {
            stream.close();
            throw e;
        }
    }

    /**
     * Reads and verifies the whole backup.
     *
     * @throws BackupException if the backup is invalid; the message gives the problem and its position
     */
    public static Summary check(Source source) throws IOException {
        return check(source, entry -> {});
    }

    /** Like {@link #check(Source)}, and shows each entry to an observer. */
    public static Summary check(Source source, Consumer<LogEntry> observer) throws IOException {
        try (BackupReader reader = open(source)) {
            return reader.readToEnd(observer);
        }
    }

    /** Reads and verifies the rest of the backup, and shows each remaining entry to an observer. */
    public Summary readToEnd(Consumer<LogEntry> observer) throws IOException {
        for (LogEntry entry = next(); entry != null; entry = next()) {
            observer.accept(entry);
        }
        return new Summary(
                cluster, snapshot.index(), lastIndex, lastTerm, lastTimeMs, level, machines, isPolicyEnforced);
    }

    /**
     * Returns the next entry, or null once the end has been reached and verified.
     *
     * @throws BackupException if the backup is corrupt or truncated
     */
    @Override
    public @Nullable LogEntry next() throws IOException {
        if (isAtEnd) {
            return null;
        }
        if (!content.isExhausted()) {
            content.transferTo(OutputStream.nullOutputStream());
        }
        try {
            int length = in.readInt();
            if (length == 0) {
                verifyTrailer();
                isAtEnd = true;
                return null;
            }
            if (length < LogEntry.HEADER_BYTES || length > LogEntry.HEADER_BYTES + LogEntry.MAX_PAYLOAD_BYTES) {
                throw corrupt("the entry after " + lastIndex + " has an invalid length of " + length + " bytes");
            }
            byte[] rest = in.readNBytes(length - Integer.BYTES); // allocates as data arrives, not by claimed length
            if (rest.length < length - Integer.BYTES) {
                throw new EOFException();
            }
            byte[] record = ByteBuffer.allocate(length).putInt(length).put(rest).array();
            LogEntry entry = LogEntry.decode(BackupFormat.GROUP, record, 0, length);
            // Elsewhere, it is an entry of the log: an earlier release restores the policy record as a no-op.
            if (BackupFormat.isPolicyRecord(entry) && isBeforeTrailer()) {
                isPolicyEnforced = true;
                return next();
            }
            return advance(entry);
        } catch (EOFException e) {
            throw truncated("after entry " + lastIndex, e);
        } catch (UnknownEntryException e) {
            throw tooNew(lastIndex + 1, e);
        } catch (InvalidEntryException e) {
            throw corrupt("the entry after " + lastIndex + " is invalid: " + e.getMessage());
        }
    }

    private boolean isBeforeTrailer() throws IOException {
        buffered.mark(Integer.BYTES);
        byte[] nextLength = buffered.readNBytes(Integer.BYTES);
        buffered.reset();
        return Arrays.equals(nextLength, new byte[Integer.BYTES]);
    }

    private LogEntry advance(LogEntry entry) throws BackupException {
        if (entry.index() != lastIndex + 1 || entry.term() < lastTerm || entry.timeMs() < lastTimeMs) {
            throw corrupt("entry " + entry.index() + " of term " + entry.term() + " follows " + lastIndex + " of term "
                    + lastTerm);
        }
        lastIndex = entry.index();
        lastTerm = entry.term();
        lastTimeMs = entry.timeMs();
        if (entry.kind() == EntryKind.CONFIG) {
            adopt(decode(entry));
        }
        return entry;
    }

    private void adopt(Configuration configuration) {
        level = Math.max(level, configuration.level());
        machines = configuration.machines();
    }

    private Configuration decode(LogEntry configuration) throws BackupException {
        try {
            return Configuration.decode(configuration.payload());
        } catch (IllegalArgumentException e) {
            throw tooNew(configuration.index(), e);
        }
    }

    /** Reports an entry that has a valid checksum but needs a newer version. The backup itself is intact. */
    private BackupException tooNew(long index, Exception cause) {
        return new BackupException(
                name + " cannot be read from entry " + index + " on: " + Failures.messageOf(cause)
                        + " Restore it with the version of Pando that wrote it, or a newer one.",
                cause,
                true);
    }

    private void verifyTrailer() throws IOException {
        long index = in.readLong();
        long term = in.readLong();
        int computed = (int) checked.getChecksum().getValue();
        long lastRecordIndex = isPolicyEnforced ? lastIndex + 1 : lastIndex;
        if (in.readInt() != computed || index != lastRecordIndex || term != lastTerm) {
            throw corrupt("its trailer does not match its content");
        }
        if (in.read() >= 0) {
            throw corrupt("there is extra data after its trailer");
        }
        if (lastIndex == 0) {
            throw new BackupException(name + " has no entries.");
        }
    }

    private BackupException truncated(String where, EOFException cause) {
        return new BackupException(
                name + " is truncated " + where + ": it was not written or copied completely.", cause, false);
    }

    private BackupException corrupt(String how) {
        return new BackupException(name + " is corrupt: " + how + ".");
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
