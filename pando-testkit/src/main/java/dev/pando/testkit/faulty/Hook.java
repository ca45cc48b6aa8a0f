package dev.pando.testkit.faulty;

/** The calls into the application that may throw on one member, whatever the log holds. */
enum Hook {
    FACTORY(true),
    RESTORE(true),
    END_BATCH(true),
    NEXT_DEADLINE(true),
    QUERY(false),
    USAGE(false),
    WRITE_STALL(false),
    SNAPSHOT(false),
    VIEW(false),
    RELEASE_VIEW(false),
    CLOSE(false);

    /** Whether a failure of this call is a cause for a halt. */
    final boolean mayHalt;

    Hook(boolean mayHalt) {
        this.mayHalt = mayHalt;
    }
}
