package dev.pando.runtime.statemachine.halt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.internal.format.RejectionMarks;
import dev.pando.runtime.health.HaltLimit;
import org.junit.jupiter.api.Test;

/** Checks that the messages about a halt contain the phrases by which the testkit recognizes them. */
final class HaltMarksTest {
    @Test
    void withheldResultIsMarked() {
        int machine = 1;
        long index = 7;
        Halt halt = new Halt(machine, "counter", index, Halt.Reason.DIVERGED, "The results differ.", null);

        assertThat(halt.encodedOutcome()).asString(UTF_8).contains(RejectionMarks.RESULT_WITHHELD);
    }

    @Test
    void adviceAfterADivergenceIsMarked() {
        assertThat(Halt.REPAIR).contains(RejectionMarks.WRONG_SNAPSHOT);
    }

    @Test
    void rejectionAtTheLogLimitIsMarked() {
        assertThat(HaltLimit.MESSAGE).startsWith(RejectionMarks.HALT_LIMIT);
    }
}
