package dev.pando.recipes;

import dev.pando.EntryTooLargeException;
import dev.pando.Machine;
import dev.pando.recipes.call.Calls;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends the lease renewals that {@link RenewalRounds} has grouped, in as few commands as possible. A batch that exceeds
 * the cluster's entry size is split. Batches need protocol level 4: if the cluster rejects one, each renewal is sent as
 * a command of its own. Thread-safe.
 */
final class RenewalSender {
    private static final int MAX_BATCH_BYTES = 64 << 10;

    /** The approximate size of a renewal without its name. */
    private static final int RENEWAL_BYTES = 12;

    /** How long renewals go singly after the cluster has rejected a batch. */
    private static final long BACK_OFF_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Machine<LockCommand, LockCommand.Result> machine;

    /** When the last rejected batch was sent; null if there was none. */
    private volatile @Nullable Long rejectedNanos;

    private record Pending(LockCommand.Renew renewal, CompletableFuture<Boolean> isHeld) {}

    RenewalSender(Machine<LockCommand, LockCommand.Result> machine) {
        this.machine = machine;
    }

    /** Returns, for each renewal, a future of whether the lock is still held. */
    List<CompletableFuture<Boolean>> send(List<LockCommand.Renew> renewals, long nowNanos) {
        Long rejected = rejectedNanos;
        boolean sendsSingly = rejected != null && nowNanos - rejected < BACK_OFF_NANOS;
        List<CompletableFuture<Boolean>> responses = new ArrayList<>();
        List<Pending> batch = new ArrayList<>();
        int bytes = 0;
        for (LockCommand.Renew renewal : renewals) {
            Pending pending = new Pending(renewal, new CompletableFuture<>());
            responses.add(pending.isHeld);
            batch.add(pending);
            bytes += RENEWAL_BYTES + renewal.name().length();
            boolean isLast = responses.size() == renewals.size();
            if (sendsSingly || bytes >= MAX_BATCH_BYTES || isLast) {
                submit(List.copyOf(batch), nowNanos);
                batch.clear();
                bytes = 0;
            }
        }
        return responses;
    }

    private void submit(List<Pending> batch, long nowNanos) {
        boolean isSingle = batch.size() == 1;
        LockCommand command = isSingle
                ? batch.get(0).renewal
                : new LockCommand.RenewAll(batch.stream().map(Pending::renewal).toList());
        // The reserve admits a renewal even when the limit on pending commands is reached.
        CompletableFuture<LockCommand.Result> response =
                Calls.start(() -> machine.withReserve().submitAsync(command));
        CompletableFuture<?> unused = response.whenComplete((result, failure) -> {
            if (failure == null) {
                onResult(batch, result);
            } else {
                onFailure(batch, Calls.cause(failure), nowNanos);
            }
        });
    }

    private static void onResult(List<Pending> batch, LockCommand.Result result) {
        if (batch.size() == 1) {
            batch.get(0).isHeld.complete(result.done());
            return;
        }
        boolean areAllHeld = result.done();
        for (int i = 0; i < batch.size(); i++) {
            boolean isHeld = areAllHeld || result.renewed().get(i);
            batch.get(i).isHeld.complete(isHeld);
        }
    }

    private void onFailure(List<Pending> batch, Throwable failure, long nowNanos) {
        int size = batch.size();
        if (size > 1 && failure instanceof EntryTooLargeException) {
            submit(batch.subList(0, size / 2), nowNanos);
            submit(batch.subList(size / 2, size), nowNanos);
        } else if (size > 1 && Calls.allowsFallback(failure)) {
            rejectedNanos = nowNanos;
            batch.forEach(pending -> submit(List.of(pending), nowNanos));
        } else {
            batch.forEach(pending -> pending.isHeld.completeExceptionally(failure));
        }
    }
}
