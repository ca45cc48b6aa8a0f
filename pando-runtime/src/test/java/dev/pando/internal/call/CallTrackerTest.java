package dev.pando.internal.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A {@link CallTracker} numbers the calls into a state machine, so that a blocked one can be timed and interrupted. */
final class CallTrackerTest {
    private final CallTracker calls = new CallTracker();

    @Test
    void interruptReachesOnlyTheCallThatItNames() {
        calls.run("sum", MachineCall.QUERY, () -> {
            calls.interrupt(calls.number());
            assertThat(Thread.currentThread().isInterrupted()).isTrue();
        });
        long ended = calls.number();
        calls.interrupt(ended);
        assertThat(Thread.interrupted()).isFalse();

        calls.run("sum", MachineCall.APPLY, () -> {
            calls.interrupt(ended);
            assertThat(Thread.interrupted()).isFalse();
            assertThat(calls.wasInterrupted()).isFalse();
        });
    }

    @Test
    void durationCountsFromTheFirstObservationOfEachCall() {
        calls.run("sum", MachineCall.APPLY, () -> calls.observe(0));
        assertThat(calls.observe(1)).isNull();

        calls.run("sum", MachineCall.APPLY, () -> {
            calls.observe(TimeUnit.SECONDS.toNanos(2));
            assertThat(calls.observe(TimeUnit.SECONDS.toNanos(9)).describe())
                    .isEqualTo("State machine 'sum' has been in apply() for 7 s.");
        });
    }

    @Test
    void exceptionThatIsItsOwnCauseIsReplaced() {
        RuntimeException cyclic = new RuntimeException();
        cyclic.initCause(new RuntimeException(cyclic));

        assertThatThrownBy(() -> calls.run("sum", MachineCall.APPLY, () -> {
                    throw cyclic;
                }))
                .hasNoCause();
    }
}
