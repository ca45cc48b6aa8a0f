package dev.pando.applications;

import java.time.Duration;

/**
 * How slow the applications are. Members have {@link dev.pando.testsupport.RealClock#ELECTION_TIMEOUT}. A member is
 * therefore stuck after 10 s and lags after 25 s, a client suspects its member after 15 s, and a call times out after
 * 30 s. The long form exceeds all of these.
 *
 * @param backlog the time that a member needs to apply the bulk load
 * @param loadRounds the commands that each writer completes between two restarts
 * @param kills how often a process of the shop is killed
 */
record Form(
        Duration backlog, Duration plainQuery, Duration concurrentQuery, Duration snapshot, int loadRounds, int kills) {
    private static final Form SHORT = new Form(seconds(4), seconds(1), seconds(17), seconds(1), 5, 1);
    private static final Form LONG = new Form(seconds(40), seconds(35), seconds(65), seconds(65), 100, 30);

    static final Form CURRENT = Boolean.getBoolean("pando.quick") ? SHORT : LONG;

    private static Duration seconds(int count) {
        return Duration.ofSeconds(count);
    }
}
