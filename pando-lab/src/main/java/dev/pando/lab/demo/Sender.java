package dev.pando.lab.demo;

import dev.pando.PandoClient;
import java.io.IOException;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * One appending client of the demo. It appends every nth line of the input file in order, without waiting for each
 * acknowledgement. Has its own thread and its own {@link PandoClient}, so all its entries belong to one session.
 */
final class Sender implements Runnable {
    private final SenderLines lines;
    private final Destination destination;
    private final Throttle throttle;
    private final Acknowledgements acknowledgements;
    private final LongSupplier clockNs;
    private volatile long firstIndex;
    /** Submission time of the most recently acknowledged line. Valid once {@link #firstIndex} is set. */
    private volatile long lastAcknowledgedSubmitNs;

    /** Writes lines through one client. */
    interface Destination {
        /**
         * Returns the log index at which the line was committed.
         *
         * @param position the line's position in the whole input, from 0
         */
        CompletableFuture<Long> send(long position, byte[] line);
    }

    Sender(
            SenderLines lines,
            Destination destination,
            Throttle throttle,
            Acknowledgements acknowledgements,
            LongSupplier clockNs) {
        this.lines = lines;
        this.destination = destination;
        this.throttle = throttle;
        this.acknowledgements = acknowledgements;
        this.clockNs = clockNs;
    }

    /** The log index of the sender's first line; empty until it is acknowledged, or if the sender has no lines. */
    OptionalLong firstIndex() {
        return firstIndex == 0 ? OptionalLong.empty() : OptionalLong.of(firstIndex);
    }

    /** Whether a line submitted at or after this time has been acknowledged. */
    boolean wasAcknowledgedSince(long timeNs) {
        return firstIndex != 0 && lastAcknowledgedSubmitNs - timeNs >= 0;
    }

    @Override
    public void run() {
        try (lines) {
            boolean first = true;
            for (byte[] line = lines.next(); line != null && throttle.await(lines.index()); line = lines.next()) {
                submit(line, first);
                first = false;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException e) {
            acknowledgements.failed(e);
        }
    }

    private void submit(byte[] line, boolean first) {
        long submittedNs = clockNs.getAsLong();
        acknowledgements.submitted(submittedNs);
        CompletableFuture<Long> unused = destination.send(lines.index(), line).whenComplete((index, failure) -> {
            if (failure != null) {
                acknowledgements.failed(failure);
                return;
            }
            lastAcknowledgedSubmitNs = submittedNs;
            if (first) {
                firstIndex = index;
            }
            acknowledgements.acknowledged(index, submittedNs, clockNs.getAsLong());
        });
    }
}
