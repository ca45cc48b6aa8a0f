package dev.pando.storage.testing;

import java.util.Locale;

/** The operating system whose file system rules a {@link MemoryDisk} follows. */
public enum Platform {
    /** Open files can be renamed, replaced and deleted. Each directory is synced separately. */
    POSIX,

    /**
     * NTFS as the JDK uses it. {@link WindowsHandles} has the rules for open files. Directories cannot be synced:
     * creations, renames and deletions become durable in order, as {@link dev.pando.storage.JournalBarrier} assumes.
     */
    WINDOWS;

    /** The system property that selects {@code posix} or {@code windows} for a whole test run. */
    private static final String PROPERTY = "pando.simulatedDisk";

    /** Returns the platform that {@code -Dpando.simulatedDisk} selects, or this one if the property is not set. */
    public Platform unlessOverridden() {
        return valueOf(System.getProperty(PROPERTY, name()).toUpperCase(Locale.ROOT));
    }
}
