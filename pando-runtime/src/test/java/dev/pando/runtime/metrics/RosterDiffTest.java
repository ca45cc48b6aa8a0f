package dev.pando.runtime.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import org.junit.jupiter.api.Test;

final class RosterDiffTest {
    private static final Server A = server(1);
    private static final Server B = server(2);
    private static final Configuration ALONE = Configuration.of(A);
    private static final Configuration BOTH = Configuration.of(A, B);

    private static Server server(int number) {
        return new Server(new MemberId((long) number << 32, 0), "host" + number + ":1");
    }

    @Test
    void eachChangeIsNamed() {
        assertThat(RosterDiff.describe(Configuration.EMPTY, BOTH)).isEqualTo("The cluster has 2 voters.");
        assertThat(RosterDiff.describe(ALONE, ALONE.withLearner(B)))
                .isEqualTo("00000002 at host2:1 joins as a learner; 1 voter now.");
        assertThat(RosterDiff.describe(ALONE.withLearner(B), BOTH))
                .isEqualTo("00000002 at host2:1 becomes a voter; 2 voters now.");
        assertThat(RosterDiff.describe(BOTH, BOTH.withAddress(new Server(B.id(), "elsewhere:1"))))
                .isEqualTo("00000002 moves to elsewhere:1; 2 voters now.");
        assertThat(RosterDiff.describe(BOTH, ALONE)).isEqualTo("00000002 is removed; 1 voter now.");
        assertThat(RosterDiff.describe(ALONE.stepTo(BOTH.withDemoted(A.id())), BOTH.withDemoted(A.id())))
                .isEqualTo("00000001 at host1:1 becomes a read replica; 1 voter now.");
    }
}
