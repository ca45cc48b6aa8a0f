package dev.pando.bench.archive;

import dev.pando.bench.load.Children;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Controls a {@link PayerProcess}. One thread at a time calls it. */
final class Payer implements AutoCloseable {
    private final Process process;
    private long total;

    /** Starts the process, and waits until it has a connection. */
    Payer(List<String> jvmFlags, String url) throws IOException {
        process = Children.launch(jvmFlags, PayerProcess.class, url);
        Children.readLine(process);
    }

    /** Makes a number of payments at a fixed rate, into the first accounts. After a stall, the process catches up. */
    void payAtRate(long count, int perSecond, int accounts) throws IOException {
        if (count > 0) {
            request(count, Long.MAX_VALUE, TimeUnit.SECONDS.toNanos(1) / perSecond, accounts);
        }
    }

    /** Makes a number of payments as fast as possible, and returns that number. */
    long pay(long count) throws IOException {
        return request(count, Long.MAX_VALUE, 0, Seed.ACCOUNTS);
    }

    /** Makes payments as fast as possible, and returns their number per second. */
    double payFor(Duration duration) throws IOException {
        long startNanos = System.nanoTime();
        long count = request(Long.MAX_VALUE, duration.toNanos(), 0, Seed.ACCOUNTS);
        return count * 1e9 / (System.nanoTime() - startNanos);
    }

    long total() {
        return total;
    }

    private long request(long maxCount, long maxNanos, long spacingNanos, int accounts) throws IOException {
        String request = maxCount + " " + maxNanos + " " + spacingNanos + " " + accounts;
        long count = Long.parseLong(Children.ask(process, request));
        total += count;
        return count;
    }

    /** Stops the process gracefully. Closing it again has no effect. */
    @Override
    public void close() throws IOException {
        process.getOutputStream().close();
        Processes.awaitSuccess(process, "The application");
    }
}
