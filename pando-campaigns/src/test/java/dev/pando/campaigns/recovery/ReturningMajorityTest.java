package dev.pando.campaigns.recovery;

import org.junit.jupiter.api.Test;

/** The quick case of {@link ReturningMembersTest}, which every build runs. */
final class ReturningMajorityTest extends RecoveryScenario {
    @Test
    void returnedMajorityStopsAndStaysStoppedWithoutTheSuccessor() {
        stopAllAndRecover(a);
        start(b, c);
        a.stop();
        start(b, c);

        assertDisplaced("replaced by " + a.generation, b, c);
    }
}
