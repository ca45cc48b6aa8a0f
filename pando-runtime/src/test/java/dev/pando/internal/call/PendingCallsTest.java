package dev.pando.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class PendingCallsTest {
    @Test
    void aCallFailsAtOnceWhenTheStopIsVisibleButNotYetProcessed() {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        PendingCalls calls = PendingCalls.until(stopped);
        // A future runs its newest dependent action first, so this one overtakes the one that fails all calls.
        CompletableFuture<Boolean> hasFailedAtOnce = stopped.thenApply(nothing -> {
            CompletableFuture<Void> call = new CompletableFuture<>();
            calls.add(call, () -> call.cancel(false));
            return call.isDone();
        });
        stopped.complete(null);
        assertThat(hasFailedAtOnce).isCompletedWithValue(true);
    }
}
