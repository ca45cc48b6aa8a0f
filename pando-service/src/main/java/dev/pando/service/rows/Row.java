package dev.pando.service.rows;

/** An encoded key and its encoded value. Neither array may be changed. */
@SuppressWarnings("ArrayRecordComponent") // rows are never compared
public record Row(byte[] key, byte[] value) {
    /** Among changes, an empty value marks a deletion. A stored value is JSON, which is never empty. */
    public static final byte[] DELETED = {};

    public boolean isDeletion() {
        return value.length == 0;
    }

    int bytes() {
        return key.length + value.length;
    }
}
