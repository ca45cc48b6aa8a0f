package dev.pando.http.request;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.pando.http.problem.ProblemException;
import org.junit.jupiter.api.Test;

final class BodyBudgetTest {
    private static final int LIMIT_BYTES = 100;

    private final BodyBudget budget = new BodyBudget(LIMIT_BYTES);

    @Test
    void rejectedAndClosedBodiesReserveNothing() {
        budget.share(60);
        assertReserved(60);

        BodyBudget.Share growing = budget.share(30);
        int oneByteTooMany = LIMIT_BYTES - 60 + 1;
        assertThatExceptionOfType(ProblemException.class).isThrownBy(() -> growing.resize(oneByteTooMany));
        assertReserved(90);

        // After the first close, closing and resizing have no effect.
        growing.close();
        growing.close();
        growing.resize(10);
        assertReserved(60);
    }

    /** The budget reveals its usage only in a rejection, so this asks for one byte more than should be free. */
    private void assertReserved(long bytes) {
        assertThatExceptionOfType(ProblemException.class)
                .isThrownBy(() -> budget.share(LIMIT_BYTES - bytes + 1))
                .withMessageContaining("already use " + bytes + " of the " + LIMIT_BYTES + " bytes");
    }
}
