package dev.pando.internal.limit;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.OverloadedException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Uses a heap of 15 MiB. {@code reserve.free()} stands for the JVM clearing the {@link HeapReserve}, which means
 * exhaustion only if less than a third of the heap is free.
 */
final class CallMemoryTest {
    private static final long MIB = 1 << 20;

    private long freeBytes = 3 * MIB;
    private final HeapReserve reserve = new HeapReserve(15 * MIB, () -> freeBytes);

    /** Has a budget of 10 MiB. */
    private final CallMemory memory = new CallMemory(15 * MIB, reserve);

    private CallMemory.Share holding(long bytes) {
        CallMemory.Share share = memory.open("Use less.");
        share.hold(bytes);
        return share;
    }

    @Test
    void callBeyondTheBudgetFailsWithItsRemedyAndHoldsNothing() {
        CallMemory.Share share = holding(9 * MIB);

        assertThatIllegalStateException()
                .isThrownBy(() -> share.hold(11 * MIB))
                .withMessageContainingAll("10 MiB", "Use less.");
        assertThatCode(() -> holding(9 * MIB)).doesNotThrowAnyException();
    }

    @Test
    void callsShareTheBudgetButASmallOneAlwaysRuns() {
        holding(10 * MIB - CallMemory.STEP_BYTES);

        assertThatThrownBy(() -> holding(MIB)).isInstanceOf(OverloadedException.class);
        assertThatCode(() -> holding(CallMemory.STEP_BYTES)).doesNotThrowAnyException();
    }

    @Test
    void stateOnTheHeapLowersTheBudget() {
        memory.addState(6 * MIB);

        assertThatIllegalStateException().isThrownBy(() -> holding(7 * MIB)).withMessageContaining("6 MiB");
    }

    @Test
    void shareThatAnotherThreadClosesIsReleasedOnceAndCannotGrow() {
        CallMemory.Share abandoned = holding(6 * MIB);

        CompletableFuture.runAsync(abandoned::close).join();
        assertThatIllegalStateException()
                .isThrownBy(() -> abandoned.hold(7 * MIB))
                .withMessageContaining("ended");
        abandoned.close();

        holding(9 * MIB);
        assertThatThrownBy(() -> holding(2 * MIB)).isInstanceOf(OverloadedException.class);
    }

    @Test
    void reserveThatIsFreedInAMostlyEmptyHeapIsRenewed() {
        CallMemory.Share large = memory.open("Use less.");
        large.allocated(100 * MIB);
        freeBytes = 10 * MIB;
        reserve.free();
        assertThatCode(() -> large.allocated(MIB)).doesNotThrowAnyException();

        freeBytes = 3 * MIB;
        reserve.free();
        assertThatIllegalStateException().isThrownBy(() -> large.allocated(MIB));
    }

    @Test
    void exhaustedHeapFailsOnlyTheLargeCallsThatAreRunning() {
        CallMemory.Share large = memory.open("Use less.");
        CallMemory.Share small = memory.open("Use less.");
        large.allocated(100 * MIB);
        small.allocated(CallMemory.STEP_BYTES);

        reserve.free();

        assertThatIllegalStateException()
                .isThrownBy(() -> large.allocated(MIB))
                .withMessageContainingAll("ran out", "Use less.");
        assertThatCode(() -> small.allocated(CallMemory.STEP_BYTES)).doesNotThrowAnyException();
        assertThatCode(() -> memory.open("Use less.").allocated(100 * MIB)).doesNotThrowAnyException();
    }
}
