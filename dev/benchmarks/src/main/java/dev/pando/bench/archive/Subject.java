package dev.pando.bench.archive;

import java.io.IOException;
import java.time.Duration;

/** An application whose database is backed up continuously. One thread at a time calls it. */
interface Subject extends AutoCloseable {
    /** The time between two uploads, on both sides. */
    Duration INTERVAL = Duration.ofSeconds(Integer.getInteger("interval", 10));

    String name();

    Payer payer();

    CountingProxy proxy();

    /** Waits until the backup has the seed. */
    void awaitFirstCopy() throws IOException, InterruptedException;

    /** Returns whether a later request uploads the first full copy again. */
    boolean repeatsFirstCopy(Request request);

    /** Returns whether a request uploads data that an earlier one has uploaded in another form. */
    boolean isCompaction(Request request);

    /**
     * Restores the latest state to a plain file in a new process, and checks that it has the seed and every payment.
     *
     * @return the time from the start of the process until the file is complete
     */
    Duration restoreToFile() throws IOException;

    /** Stops the application and the uploads gracefully. The backup can still be restored. */
    void stop() throws IOException;

    /** Stops the subject and its proxy. */
    @Override
    void close() throws IOException;
}
