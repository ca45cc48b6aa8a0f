package dev.pando.transport.tcp;

import dev.pando.testsupport.RealClock;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.testing.RecordingHandler;
import dev.pando.transport.testing.RecordingHandler.Event;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Waits for expected events. The timeout only keeps a failing test from hanging. */
final class Await {

    private Await() {}

    static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        T element = queue.poll(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
        if (element == null) {
            throw new AssertionError("Nothing happened for " + RealClock.TIMEOUT.toSeconds() + " s.");
        }
        return element;
    }

    static void latch(CountDownLatch latch) throws InterruptedException {
        if (!latch.await(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
            throw new AssertionError("The latch was not released within " + RealClock.TIMEOUT.toSeconds() + " s.");
        }
    }

    /** Returns the next event of this kind, skipping all others. */
    static <E extends Event> E next(RecordingHandler handler, Class<E> kind) throws InterruptedException {
        while (true) {
            Event event = next(handler.events());
            if (kind.isInstance(event)) {
                return kind.cast(event);
            }
        }
    }

    static CloseReason closed(RecordingHandler handler) throws InterruptedException {
        return next(handler, Event.Closed.class).reason();
    }
}
