package dev.pando.storage.internal;

/** The names of the files that lock a data directory. They hold no member data. */
public final class LockFiles {
    /** The file that every version of Pando locks. */
    public static final String LOCK = "lock";

    /** The file that names the lock's holder. Hidden, so that {@code rm lock*} and {@code rm *} leave it alone. */
    public static final String OWNER = ".pando-owner";

    private LockFiles() {}
}
