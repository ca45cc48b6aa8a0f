package dev.pando.http;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import org.junit.jupiter.api.Test;

final class BodyBudgetTest {
    private final BodyBudget budget = new BodyBudget(100);

    @Test
    void rejectedAndClosedBodiesReserveNothing() {
        budget.share(60);
        assertReserved(60);

        BodyBudget.Share growing = budget.share(30);
        assertThatExceptionOfType(ProblemException.class).isThrownBy(() -> growing.resize(41));
        assertReserved(90);

        growing.close();
        growing.close();
        growing.resize(10);
        assertReserved(60);
    }

    private void assertReserved(long bytes) {
        assertThatExceptionOfType(ProblemException.class)
                .isThrownBy(() -> budget.share(101 - bytes))
                .withMessageContaining("already use " + bytes + " of the 100 bytes");
    }
}
