package dev.pando.storage.wal.format;

/** Bytes that are no whole, undamaged frame. What that means is for the caller to find out. */
public final class BadFrameException extends Exception {
    private static final long serialVersionUID = 1L;

    private final String what;
    private final long offset;
    private final long index;
    private final boolean isNewer;

    /**
     * @param offset in the file, of the damaged structure
     * @param index of the entry concerned, 0 if it is the frame as a whole
     * @param what is wrong: a sentence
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

    /** An entry is whole, and this version does not know what it is. */
    static BadFrameException newer(long offset, long index, String what) {
        return new BadFrameException(offset, index, what, true);
    }

    /** Whether nothing is damaged: a newer version wrote it. */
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
