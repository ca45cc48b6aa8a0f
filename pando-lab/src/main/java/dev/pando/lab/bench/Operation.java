package dev.pando.lab.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** An asynchronous operation that a {@link LoadGenerator} starts repeatedly. */
interface Operation {
    /** The maximum number of operations that {@link #all} keeps in flight. */
    int BATCH = 1_024;

    /** @param number the operation's sequence number, from 0 */
    CompletableFuture<?> begin(long number);

    /** Runs the operation {@code count} times, in concurrent batches, and waits for completion. */
    static void all(Operation operation, int count) {
        List<CompletableFuture<?>> batch = new ArrayList<>();
        for (int number = 0; number < count; number++) {
            batch.add(operation.begin(number));
            if (batch.size() == BATCH || number == count - 1) {
                batch.forEach(CompletableFuture::join);
                batch.clear();
            }
        }
    }
}
