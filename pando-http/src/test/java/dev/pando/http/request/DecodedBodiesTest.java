package dev.pando.http.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Checks the limits of {@link DecodedBodies} with a budget of 100 bytes. One request may then need up to 200 bytes, and
 * is charged at most 75.
 */
final class DecodedBodiesTest {
    private final DecodedBodies bodies = new DecodedBodies(100);

    private CompletableFuture<String> startCall(long bytes) {
        CompletableFuture<String> call = new CompletableFuture<>();
        assertThat(bodies.during(bytes, () -> call)).isNotDone();
        return call;
    }

    private void assertRejected(long bytes, Problem expected) {
        assertThatExceptionOfType(ProblemException.class)
                .isThrownBy(() -> startCall(bytes))
                .extracting(ProblemException::problem)
                .isEqualTo(expected);
    }

    @Test
    void bodyThatNeverFitsIsTooLarge() {
        assertRejected(201, Problem.TOO_LARGE);
    }

    @Test
    void largestBodyRunsBesideOrdinaryOnesButNotBesideAnotherLargeOne() {
        startCall(10);
        CompletableFuture<String> largest = startCall(200);
        startCall(10);
        assertRejected(50, Problem.OVERLOADED);

        largest.complete("done");

        startCall(50);
    }

    @Test
    void callThatFailsToStartHoldsNothing() {
        assertThatIllegalStateException()
                .isThrownBy(() -> bodies.during(70, () -> {
                    throw new IllegalStateException();
                }));

        startCall(70);
    }
}
