package dev.pando.runtime.local;

import dev.pando.InterruptedOperationException;
import dev.pando.NotDoneException;
import dev.pando.Readiness;
import dev.pando.internal.Failures;
import java.util.concurrent.TimeUnit;

/**
 * Waits until a member is ready. Readiness depends on several loops, and no event marks its change. The caller's thread
 * therefore polls it, which costs those loops nothing, and works even if one of them is stuck.
 */
final class ReadinessWait {
    private static final long MIN_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long MAX_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private ReadinessWait() {}

    static void await(LocalMember member, MemberCloser closer, long timeoutNanos) {
        long startNanos = System.nanoTime();
        long pollNanos = MIN_POLL_NANOS;
        for (Readiness readiness = member.readiness(); !readiness.isReady(); readiness = member.readiness()) {
            if (readiness.state() == Readiness.State.STOPPED) {
                throw Failures.closed("The member is not ready. " + readiness.reason(), closer.stopCause());
            }
            if (readiness.state() == Readiness.State.INCOMPATIBLE) {
                throw new NotDoneException("The member is not ready. " + readiness.reason());
            }
            long waitedNanos = System.nanoTime() - startNanos;
            long remainingNanos = Math.max(timeoutNanos - waitedNanos, member.extensionNanos(timeoutNanos));
            if (remainingNanos <= 0) {
                throw new NotDoneException("The member was not ready within "
                        + TimeUnit.NANOSECONDS.toMillis(timeoutNanos) + " ms (" + readiness.state() + "). "
                        + readiness.reason());
            }
            sleep(Math.min(pollNanos, remainingNanos));
            pollNanos = Math.min(2 * pollNanos, MAX_POLL_NANOS);
        }
    }

    private static void sleep(long nanos) {
        try {
            TimeUnit.NANOSECONDS.sleep(nanos);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedOperationException(
                    "The thread was interrupted while waiting for the member to be ready.", e);
        }
    }
}
