package dev.pando.lab.chaos;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs each client of a chaos run on its own thread. A client performs one step of its workload at a steady rate, with
 * staggered starts, and skips the steps it missed if it falls behind.
 */
final class Clients implements AutoCloseable {
    private final List<Thread> threads = new ArrayList<>();
    private final long intervalNs;
    private volatile boolean ended;
    private volatile @Nullable Throwable failure;

    /**
     * @param clients each performs one step per call
     * @param intervalNs the minimum time between the starts of a client's consecutive steps
     */
    Clients(List<Runnable> clients, long intervalNs) {

        this.intervalNs = intervalNs;
        for (Runnable client : clients) {
            long delayNs = intervalNs * threads.size() / clients.size();
            Thread thread = Thread.ofPlatform()
                    .daemon()
                    .name("chaos-client-" + threads.size())
                    .unstarted(() -> run(client, delayNs));
            threads.add(thread);
        }
    }

    void start() {
        threads.forEach(Thread::start);
    }

    private void run(Runnable client, long delayNs) {
        try {
            TimeUnit.NANOSECONDS.sleep(delayNs);
            while (!ended) {
                long nextNs = System.nanoTime() + intervalNs;
                client.run();
                TimeUnit.NANOSECONDS.sleep(Math.max(0, nextNs - System.nanoTime()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            failure = e;
        }
    }

    /** The unexpected exception that terminated a client, or null. */
    @Nullable Throwable failure() {
        return failure;
    }

    /** Interrupts the clients without waiting. */
    @Override
    public void close() {
        ended = true;
        threads.forEach(Thread::interrupt);
    }

    /** Lets the clients finish their current step and waits for them. */
    void end() throws InterruptedException {
        ended = true;
        for (Thread thread : threads) {
            thread.join();
        }
    }
}
