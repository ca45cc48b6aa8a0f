package dev.pando.storage.custom;

import dev.pando.core.HardState;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.StorageException;
import dev.pando.storage.checksum.Checksum;
import dev.pando.storage.internal.Remedies;
import dev.pando.storage.store.UnknownFormatException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The metadata value of a custom log store. See {@code docs/reference/storage-format.md}.
 *
 * @param member the member that owns the store
 * @param version the number of transactions so far; only grows
 * @param hardState the term and vote
 * @param baseIndex the index before the first stored entry
 * @param lastIndex the index of the last stored entry, or {@code baseIndex} if there is none
 * @param commitIndex an index known to be committed
 */
record Metadata(MemberId member, long version, HardState hardState, long baseIndex, long lastIndex, long commitIndex) {
    private static final int FORMAT = 1;
    private static final int BYTES = 81;

    /** Returns the state of a store before its first transaction. */
    static Metadata initial(MemberId member) {
        return new Metadata(member, 0, HardState.INITIAL, 0, 0, 0);
    }

    byte[] encode() {
        MemberId vote = hardState.vote();
        ByteBuffer bytes = ByteBuffer.allocate(BYTES)
                .putInt(FORMAT)
                .putLong(member.high())
                .putLong(member.low())
                .putLong(version)
                .putLong(hardState.term())
                .put((byte) (vote == null ? 0 : 1))
                .putLong(vote == null ? 0 : vote.high())
                .putLong(vote == null ? 0 : vote.low())
                .putLong(baseIndex)
                .putLong(lastIndex)
                .putLong(commitIndex);
        return bytes.putInt(crcOf(bytes.array())).array();
    }

    /** @param folder the store's folder, for error messages */
    static Metadata decode(byte[] encoded, Path folder) throws StorageException {
        ByteBuffer bytes = ByteBuffer.wrap(encoded);
        if (encoded.length < 2 * Integer.BYTES || bytes.getInt(encoded.length - Integer.BYTES) != crcOf(encoded)) {
            throw new StorageException("The metadata in the custom log store of " + folder.getParent()
                    + " is corrupt, or was not written by Pando. Nothing was changed. " + Remedies.CUSTOM_STORE);
        }
        int format = bytes.getInt();
        if (format != FORMAT || encoded.length != BYTES) {
            throw new UnknownFormatException(folder, Integer.toString(format), FORMAT);
        }
        MemberId member = new MemberId(bytes.getLong(), bytes.getLong());
        long version = bytes.getLong();
        long term = bytes.getLong();
        boolean hasVoted = bytes.get() != 0;
        MemberId vote = new MemberId(bytes.getLong(), bytes.getLong());
        HardState hardState = new HardState(term, hasVoted ? vote : null);
        return new Metadata(member, version, hardState, bytes.getLong(), bytes.getLong(), bytes.getLong());
    }

    /** Returns the checksum of all but the last four bytes. */
    static int crcOf(byte[] bytes) {
        return Checksum.of(ByteBuffer.wrap(bytes), 0, bytes.length - Integer.BYTES);
    }
}
