package dev.pando.storage.wal.format;

/**
 * Thrown when bytes of a log segment do not form a complete, valid frame. The caller decides whether that is a torn
 * write or corruption.
 */
public final class BadFrameException extends Exception {
    private static final long serialVersionUID = 1L;

    private final String what;
    private final long offset;
    private final long index;
    private final boolean isNewer;

    /**
     * @param offset the file offset of the invalid structure
     * @param index the affected entry; 0 if the whole frame is affected
     * @param what a sentence that describes the problem
     */
    public BadFrameException(long offset, long index, String what) {
        this(offset, index, what, false);
    }

    private BadFrameException(long offset, long index, String what, boolean isNewer) {
        super(what);
        this.isNewer = isNewer;
        this.what = what;
        this.offset = offset;
        this.index = index;
    }

    /** Creates the exception for an intact entry that this version does not support. */
    static BadFrameException newer(long offset, long index, String what) {
        return new BadFrameException(offset, index, what, true);
    }

    /** Returns whether the data is intact but was written by a newer version. */
    public boolean isNewer() {
        return isNewer;
    }

    public String what() {
        return what;
    }

    public long offset() {
        return offset;
    }

    public long index() {
        return index;
    }
}
