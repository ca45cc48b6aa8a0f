package dev.pando.cli.lab.demo;

import dev.pando.Appended;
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
    private final PandoClient client;
    private final Throttle throttle;
    private final Acknowledgements acknowledgements;
    private final LongSupplier clockNs;
    private volatile long firstIndex;
    /** Submission time of the most recently acknowledged line. Valid once {@link #firstIndex} is set. */
    private volatile long lastAcknowledgedSubmitNs;

    Sender(
            SenderLines lines,
            PandoClient client,
            Throttle throttle,
            Acknowledgements acknowledgements,
            LongSupplier clockNs) {
        this.lines = lines;
        this.client = client;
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
        CompletableFuture<Appended> unused = client.appendAsync(line).whenComplete((appended, failure) -> {
            if (failure != null) {
                acknowledgements.failed(failure);
                return;
            }
            lastAcknowledgedSubmitNs = submittedNs;
            if (first) {
                firstIndex = appended.index();
            }
            acknowledgements.acknowledged(appended.index(), submittedNs, clockNs.getAsLong());
        });
    }
}
