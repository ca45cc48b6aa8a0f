package dev.pando.client.groups;

import dev.pando.ClosedException;
import dev.pando.InvalidDataException;
import dev.pando.OutcomeUnknownException;
import dev.pando.StaleRosterException;
import dev.pando.backup.BackupReader;
import dev.pando.internal.Failures;
import dev.pando.internal.QueryFailures;
import dev.pando.transport.HostPacket;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks: those of one group in order, and a few groups at a time. A failure ends its group's tasks, and several
 * failures end the run. Runs on the calling thread, which it blocks.
 */
final class TaskRunner {
    /** One bad group must not block the rest, but a bad host must not make each group wait for a timeout. */
    private static final int MAX_FAILURES = 5;

    /** A request is stale if its host has not yet received the group's previous change. */
    private static final int MAX_STALE_RETRIES = 20;

    private static final long STALE_BACK_OFF_MS = 100;
    private static final RandomGenerator IDS = new SecureRandom();

    private final HostAccess hosts;
    private final Survey survey;
    private final String advice;
    private final BlockingQueue<Runnable> completions = new LinkedBlockingQueue<>();
    private final List<RuntimeException> failures = new ArrayList<>();
    private final Map<Long, CompletableFuture<?>> inFlight = new LinkedHashMap<>();
    private int running;

    /** The remaining work of one group. */
    private static final class Chain {
        final Queue<Task> tasks = new ArrayDeque<>();
        int nextRequest;
        int staleRetries;
    }

    private TaskRunner(HostAccess hosts, Survey survey, String advice) {
        this.hosts = hosts;
        this.survey = survey;
        this.advice = advice;
    }

    /**
     * Returns when all tasks have succeeded. Otherwise throws an exception of the first failure's class.
     *
     * @param abandoned receives the requests in flight if an interrupt or a task's callback ends the run
     * @param advice a sentence that says how to continue after a failure
     */
    static void run(
            HostAccess hosts,
            AbandonedRequests abandoned,
            Survey survey,
            List<Task> tasks,
            int parallelism,
            String advice) {
        Map<String, Chain> chains = new LinkedHashMap<>();
        tasks.forEach(task -> chains.computeIfAbsent(task.group(), unused -> new Chain())
                .tasks
                .add(task));
        TaskRunner runner = new TaskRunner(hosts, survey, advice);
        try {
            runner.run(new ArrayDeque<>(chains.values()), parallelism);
        } finally {
            runner.inFlight.forEach(abandoned::add);
        }
    }

    private void run(Queue<Chain> waiting, int parallelism) {
        try {
            while (running > 0 || mayStart(waiting)) {
                if (running < parallelism && mayStart(waiting)) {
                    running++;
                    send(waiting.remove());
                } else {
                    completions.take().run();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw interrupted(e);
        }
        if (!failures.isEmpty()) {
            RuntimeException first = failures.get(0);
            failures.stream().skip(1).forEach(first::addSuppressed);
            throw first;
        }
    }

    private OutcomeUnknownException interrupted(InterruptedException cause) {
        String next = advice.isEmpty() ? "List the groups to see the outcome." : advice;
        return new OutcomeUnknownException(
                "The thread was interrupted; the requests in flight may still take effect. " + next, cause);
    }

    private boolean mayStart(Queue<Chain> waiting) {
        return !waiting.isEmpty() && failures.size() < MAX_FAILURES;
    }

    private void send(Chain chain) {
        if (Thread.currentThread().isInterrupted()) {
            throw interrupted(new InterruptedException());
        }
        Task task = chain.tasks.element();
        Task.Request request = task.requests().get(chain.nextRequest);
        HostPacket.Operate packet = new HostPacket.Operate(
                IDS.nextLong(),
                request.operation(),
                task.group(),
                request.cluster(),
                request.member(),
                request.via(),
                request.argument());
        String host = survey.route(request.host());
        Path backup = request.backup();
        if (backup == null) {
            operate(chain, host, packet);
        } else {
            upload(chain, host, packet, backup, 0);
        }
    }

    private void operate(Chain chain, String host, HostPacket.Operate packet) {
        CompletableFuture<?> request = hosts.operate(host, packet);
        inFlight.put(packet.id(), request);
        CompletableFuture<?> unused = request.whenComplete((done, failure) -> completions.add(() -> {
            inFlight.remove(packet.id());
            onOutcome(chain, failure);
        }));
    }

    /** Sends a backup from this offset on, and then the operation that restores it. */
    private void upload(Chain chain, String host, HostPacket.Operate packet, Path backup, long offset) {
        byte[] chunk;
        try (InputStream in = BackupReader.Source.of(backup).open()) { // so that an interrupt leaves nothing open
            in.skipNBytes(offset);
            chunk = in.readNBytes(HostPacket.Upload.MAX_BYTES);
        } catch (IOException e) {
            onOutcome(chain, new InvalidDataException(Failures.messageOf(e), e));
            return;
        }
        if (chunk.length == 0) {
            operate(chain, host, packet);
            return;
        }
        CompletableFuture<?> unused = hosts.upload(
                        host, new HostPacket.Upload(packet.id(), offset, ByteBuffer.wrap(chunk)))
                .whenComplete((done, failure) -> completions.add(
                        failure == null
                                ? () -> upload(chain, host, packet, backup, offset + chunk.length)
                                : () -> onOutcome(chain, failure)));
    }

    private void onOutcome(Chain chain, @Nullable Throwable failure) {
        Task task = chain.tasks.element();
        if (failure instanceof StaleRosterException && chain.staleRetries++ < MAX_STALE_RETRIES) {
            CompletableFuture<?> unused = hosts.after(STALE_BACK_OFF_MS)
                    .whenComplete((elapsed, closed) -> completions.add(() -> send(chain)));
            return;
        }
        if (failure != null) {
            failures.add(explained(task, failure));
            running--;
            return;
        }
        if (++chain.nextRequest == task.requests().size()) {
            chain.nextRequest = 0;
            chain.tasks.remove().onDone().run();
        }
        if (chain.tasks.isEmpty()) {
            running--;
        } else {
            send(chain);
        }
    }

    /** The client or the host may close while a request is in flight, so that leaves the outcome unknown. */
    private RuntimeException explained(Task task, Throwable failure) {
        String message = ("Could not " + task.purpose() + ": " + Failures.messageOf(failure) + " " + advice).strip();
        return failure instanceof ClosedException
                ? new OutcomeUnknownException(message, failure)
                : QueryFailures.recreate("A request", failure.getClass().getName(), message, 0);
    }
}
