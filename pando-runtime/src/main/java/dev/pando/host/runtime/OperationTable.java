package dev.pando.host.runtime;

import dev.pando.OverloadedException;
import dev.pando.access.HostCaller;
import dev.pando.internal.command.QueryFailures;
import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.HostPacket.Operate;
import dev.pando.transport.HostPacket.Operated;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs each remote operation once, however often it is retried, and limits how many run at a time. Runs on the admin
 * loop.
 *
 * <p>A restart of the host clears this table. A client that notices a restart therefore does not retry, and reports an
 * unknown outcome.
 */
final class OperationTable {
    static final int MAX_RUNNING = 64;

    /** A client retries within seconds, so only recent outcomes are needed. */
    static final int MAX_OUTCOMES = 4_096;

    private final EventLoop loop;
    private final String address;
    private final Function<Operate, CompletableFuture<?>> run;

    /** By id, the receiver of each running operation's outcome: the latest attempt. */
    private final Map<Id, Consumer<Operated>> running = new LinkedHashMap<>();

    /** By id, oldest first. */
    private final Map<Id, Operated> outcomes = new LinkedHashMap<>();

    /** Each principal has its own ids, so that none receives or suppresses the outcome of another's operation. */
    private record Id(String principal, long number) {}

    OperationTable(EventLoop loop, String address, Function<Operate, CompletableFuture<?>> run) {
        this.loop = loop;
        this.address = address;
        this.run = run;
    }

    void submit(Operate request, HostCaller caller, Consumer<Operated> respond) {
        Id id = new Id(caller.name(), request.id());
        Operated known = outcomes.get(id);
        if (known != null) {
            respond.accept(known);
        } else if (running.containsKey(id)) {
            running.put(id, respond);
        } else if (running.size() == MAX_RUNNING) {
            respond.accept(outcome(new OverloadedException("The host at " + address + " is running " + MAX_RUNNING
                    + " admin operations, which is its limit. Retry when some have ended.")));
        } else {
            running.put(id, respond);
            start(id, request);
        }
    }

    private void start(Id id, Operate request) {
        try {
            CompletableFuture<?> unused =
                    run.apply(request).whenComplete((result, failure) -> loop.execute(() -> finish(id, failure)));
        } catch (RuntimeException rejected) {
            finish(id, rejected);
        }
    }

    private void finish(Id id, @Nullable Throwable failure) {
        Operated outcome = failure == null ? Operated.DONE : outcome(failure);
        outcomes.put(id, outcome);
        if (outcomes.size() > MAX_OUTCOMES) {
            outcomes.remove(outcomes.keySet().iterator().next());
        }
        Consumer<Operated> respond = running.remove(id);
        if (respond != null) {
            respond.accept(outcome);
        }
    }

    static Operated outcome(Throwable failure) {
        Throwable cause = failure.getCause();
        if (failure instanceof CompletionException && cause != null) {
            return outcome(cause);
        }
        String message = QueryFailures.messageOf(failure);
        return new Operated(failure.getClass().getName(), message == null ? "" : message);
    }
}
