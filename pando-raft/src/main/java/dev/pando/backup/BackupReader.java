package dev.pando.backup;

import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.InvalidEntryException;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.UnknownEntryException;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Configuration;
import dev.pando.core.membership.ProtocolLevel;
import dev.pando.internal.Failures;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.jspecify.annotations.Nullable;

/** Reads a backup file entry by entry, verifying its checksums and the order of its entries. Not thread-safe. */
public final class BackupReader implements AutoCloseable {
    private final String name;
    private final CheckedInputStream checked;
    private final DataInputStream in;
    private final ClusterId cluster;
    private long lastIndex;
    private long lastTerm;
    private long lastTimeMs;
    private int level = ProtocolLevel.LOWEST;
    private boolean isAtEnd;

    public interface Source {
        /** Opens the backup at its first byte. May be called more than once. */
        InputStream open() throws IOException;

        /** Returns the backup's name, for error messages. */
        String name();
    }

    /** @param level the protocol level that the log reached, which may be needed to read its entries */
    public record Summary(ClusterId cluster, long lastIndex, long lastTerm, long lastTimeMs, int level) {}

    private BackupReader(String name, InputStream source) throws IOException {
        this.name = name;
        this.checked = new CheckedInputStream(new BufferedInputStream(source, 1 << 16), new CRC32C());
        this.in = new DataInputStream(checked);
        byte[] magic = in.readNBytes(BackupFormat.magic().length);
        if (!Arrays.equals(magic, BackupFormat.magic())) {
            throw new BackupException(name + " is not a Pando backup: it has no backup header.");
        }
        try {
            int format = in.readInt();
            if (format != BackupFormat.FORMAT) {
                throw new BackupException(name + " is a backup of format " + format
                        + "; this version supports only format " + BackupFormat.FORMAT
                        + ". It was made by a newer version of Pando: restore it with that version.");
            }
            cluster = new ClusterId(in.readLong(), in.readLong());
        } catch (EOFException e) {
            throw truncated(e);
        }
    }

    /** @throws BackupException if the source does not start with a backup header of a supported format */
    public static BackupReader open(Source source) throws IOException {
        InputStream stream = source.open();
        try {
            return new BackupReader(source.name(), stream);
        } catch (IOException | RuntimeException e) {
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
        try (BackupReader reader = open(source)) {
            LogEntry entry = reader.next();
            while (entry != null) {
                entry = reader.next();
            }
            return new Summary(reader.cluster, reader.lastIndex, reader.lastTerm, reader.lastTimeMs, reader.level);
        }
    }

    /**
     * Returns the next entry, or null once the end has been reached and verified.
     *
     * @throws BackupException if the backup is corrupt or truncated
     */
    public @Nullable LogEntry next() throws IOException {
        if (isAtEnd) {
            return null;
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
            return advance(LogEntry.decode(BackupFormat.GROUP, record, 0, length));
        } catch (EOFException e) {
            throw truncated(e);
        } catch (UnknownEntryException e) {
            throw tooNew(lastIndex + 1, e);
        } catch (InvalidEntryException e) {
            throw corrupt("the entry after " + lastIndex + " is invalid: " + e.getMessage());
        }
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
            level = Math.max(level, level(entry));
        }
        return entry;
    }

    private int level(LogEntry configuration) throws BackupException {
        try {
            return Configuration.decode(configuration.payload()).level();
        } catch (IllegalArgumentException e) {
            throw tooNew(configuration.index(), e);
        }
    }

    /** Reports an entry that has a valid checksum but needs a newer version. The backup itself is intact. */
    private BackupException tooNew(long index, Exception cause) {
        return new BackupException(
                name + " cannot be read from entry " + index + " on: " + Failures.messageOf(cause)
                        + " Restore it with the version of Pando that wrote it, or a newer one.",
                cause);
    }

    private void verifyTrailer() throws IOException {
        long index = in.readLong();
        long term = in.readLong();
        int computed = (int) checked.getChecksum().getValue();
        if (in.readInt() != computed || index != lastIndex || term != lastTerm) {
            throw corrupt("its trailer does not match its content");
        }
        if (in.read() >= 0) {
            throw corrupt("there is extra data after its trailer");
        }
        if (lastIndex == 0) {
            throw new BackupException(name + " has no entries.");
        }
    }

    private BackupException truncated(EOFException cause) {
        return new BackupException(
                name + " is truncated after entry " + lastIndex + ": it was not written or copied completely.", cause);
    }

    private BackupException corrupt(String how) {
        return new BackupException(name + " is corrupt: " + how + ".");
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
