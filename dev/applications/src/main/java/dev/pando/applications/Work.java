package dev.pando.applications;

import dev.pando.applications.Request.Post;

/**
 * The time that the application spends on work of its own. A store calls these methods where a real service would wait
 * for a slow disk or compute for long, so that a test decides how long that takes, whatever the host's speed.
 *
 * <p>The methods return early if the thread is interrupted, and leave its interrupt status set for the store to find.
 */
interface Work {
    /** Called by {@code apply}. */
    void onCommand(Post post);

    /** Called by a query before each of its passes, which count from 1. */
    void onPass(int pass, int passes);

    /** Called when a query returns or throws. */
    void onQueryEnd(int passes);

    /** Called by the background thread that writes a snapshot, before it has written the state. */
    void onSnapshot();
}
