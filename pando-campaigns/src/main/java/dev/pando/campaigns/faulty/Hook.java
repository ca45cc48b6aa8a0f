package dev.pando.campaigns.faulty;

/**
 * The calls that Pando makes into the simulated application, other than to apply a command or a deadline. Most are
 * named after a method of {@link Ledger}. {@link AppProcess#breakHook} makes one of them throw for a while on one node.
 */
enum Hook {
    FACTORY(/* mayHalt= */ true),
    RESTORE(/* mayHalt= */ true),
    END_BATCH(/* mayHalt= */ true),
    NEXT_DEADLINE(/* mayHalt= */ true),
    QUERY(/* mayHalt= */ false),
    USAGE(/* mayHalt= */ false),
    WRITE_STALL(/* mayHalt= */ false),
    SNAPSHOT(/* mayHalt= */ false),
    VIEW(/* mayHalt= */ false),
    RELEASE_VIEW(/* mayHalt= */ false),
    CLOSE(/* mayHalt= */ false);

    /** Whether Pando may halt the state machine if this call throws. Otherwise the state machine must keep running. */
    final boolean mayHalt;

    Hook(boolean mayHalt) {
        this.mayHalt = mayHalt;
    }
}
