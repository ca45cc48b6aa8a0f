package dev.pando.service.effects;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.CommandContext;
import dev.pando.CommandRejectedException;
import dev.pando.internal.service.AbandonableRun;
import dev.pando.internal.service.Evaluation;
import dev.pando.service.agenda.AgendaScope;
import dev.pando.service.keys.RequestKey;
import dev.pando.service.store.Attempt;
import dev.pando.service.store.EffectStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One run of a handler or a migration on the leader. It is the handler's context, enforces the limits, and collects the
 * parts of the {@link Effect}. Used on the state machine thread.
 */
public final class HandlerRun implements CommandContext, Attempt {
    private static final int MAX_MESSAGE_CHARS = 4_000;
    private static final int MAX_BYTES_PER_CHAR = 3;

    private final Evaluation batch;
    private final AbandonableRun thread;
    private final long timeoutNanos;
    private final int version;
    private final long session;
    private final long dateMs;
    private final List<Wake> wakes = new ArrayList<>();

    private byte[] outcome = Effect.NOTHING;
    private long wakeBytes;
    private @Nullable CommandRejectedException exceededLimit;

    /** The agenda of the handler that this thread is running. */
    private static final ThreadLocal<@Nullable AgendaScope> AGENDA = new ThreadLocal<>();

    /** Starts the timeout. */
    public HandlerRun(Evaluation batch, long timeoutNanos, int version, long session) {
        this.batch = batch;
        this.timeoutNanos = timeoutNanos;
        this.version = version;
        this.session = session;
        this.dateMs = batch.dateMs();
        batch.startCall(timeoutNanos);
        this.thread = AbandonableRun.current();
    }

    /** See {@link AbandonableRun#admit}. */
    public void admit(AbandonableRun.Handler handler) {
        thread.admit(handler);
    }

    /** Runs the application's code, which is abandoned if it ignores its timeout. */
    public <T extends @Nullable Object> T call(Callable<T> code) throws Exception {
        return thread.call(code);
    }

    /** Like {@link #call}, for a handler that may change the state and the agenda. */
    public <W> EffectStore.Update<W> abandonable(AgendaScope agenda, EffectStore.Update<W> code) {
        return state -> {
            AgendaScope outer = AGENDA.get();
            AGENDA.set(agenda);
            try {
                call(() -> {
                    code.run(state);
                    return true;
                });
            } finally {
                AGENDA.set(outer);
            }
        };
    }

    /** @throws IllegalStateException unless this thread runs a handler through {@link #abandonable} */
    public static AgendaScope currentAgenda() {
        AgendaScope agenda = AGENDA.get();
        if (agenda == null) {
            throw new IllegalStateException(
                    "Only the handler of a transactional command or deadline can change the agenda.");
        }
        return agenda;
    }

    /** Sets the JSON of the result or declared error, which counts towards the size limit. */
    public void setOutcome(byte[] json) {
        outcome = json;
    }

    /** Discards the wake-ups that a handler requested before it threw. */
    public void undo() {
        wakes.clear();
        wakeBytes = 0;
    }

    public Effect toEffect(String name, @Nullable RequestKey key, byte[] changes) {
        return new Effect(name, dateMs, key, Effect.Ending.RETURNED, outcome, List.copyOf(wakes), changes);
    }

    /** Returns an effect without changes, whose caller receives a {@link CommandRejectedException}. */
    public Effect toRejection(String name, Effect.Ending ending, String message) {
        int fittingChars = (batch.basis().maxEffectBytes() - Effect.MAX_OVERHEAD_BYTES) / MAX_BYTES_PER_CHAR;
        int maxChars = Math.max(0, Math.min(MAX_MESSAGE_CHARS, fittingChars));
        String text = message.substring(0, Math.min(message.length(), maxChars));
        return new Effect(name, dateMs, null, ending, text.getBytes(UTF_8), List.of(), Effect.NOTHING);
    }

    /**
     * Returns why the run has failed. After an exceeded limit, that is the limit, whatever the code has thrown. Does
     * not return on an abandoned thread, so call it before anything else that handles the failure.
     */
    public Throwable causeOf(Throwable thrown) {
        thread.requireNotAbandoned();
        CommandRejectedException limit = findExceededLimit(0);
        return limit == null ? thrown : limit;
    }

    public boolean hasExceededLimit() {
        return exceededLimit != null;
    }

    @Override
    public void checkLimits(long changeBytes) {
        CommandRejectedException limit = findExceededLimit(changeBytes);
        if (limit != null) {
            throw limit;
        }
    }

    private @Nullable CommandRejectedException findExceededLimit(long changeBytes) {
        if (exceededLimit != null) {
            return exceededLimit;
        }
        long bytes = Effect.MAX_OVERHEAD_BYTES + outcome.length + wakeBytes + changeBytes;
        int maxBytes = batch.basis().maxEffectBytes();
        if (bytes > maxBytes) {
            exceededLimit = new CommandRejectedException("Its changes and result take at least " + bytes
                    + " bytes, but a log entry holds " + maxBytes + ". Work in smaller chunks, or raise"
                    + " RaftOptions.maxEntryBytes() on all members.");
        } else if (isCancelled()) {
            exceededLimit = timedOut();
        }
        return exceededLimit;
    }

    /** Returns the failure of a run that has exceeded its timeout. Called by any thread. */
    public CommandRejectedException timedOut() {
        return new CommandRejectedException(
                "It exceeded its timeout of " + TimeUnit.NANOSECONDS.toMillis(timeoutNanos)
                        + " ms. Work in smaller chunks, call slow systems before you submit, or raise Handlers.handlerTimeout().");
    }

    @Override
    public boolean isCancelled() {
        return thread.isRevoked() || batch.isCancelled();
    }

    @Override
    public long dateMs() {
        return dateMs;
    }

    @Override
    public RandomGenerator random() {
        return batch.random();
    }

    @Override
    public int maxChangeBytes() {
        return batch.basis().maxEffectBytes() - Effect.MAX_OVERHEAD_BYTES;
    }

    @Override
    public long index() {
        throw new IllegalStateException("A transactional handler runs before its command has a log index. Use a counter"
                + " in the store, or a random id, instead of context.index().");
    }

    @Override
    public long term() {
        return batch.basis().term();
    }

    @Override
    public long timeMs() {
        return batch.basis().timeMs();
    }

    @Override
    public int version() {
        return version;
    }

    @Override
    public int protocolLevel() {
        return batch.protocolLevel();
    }

    @Override
    public long session() {
        return session;
    }

    @Override
    public void wake(String key) {
        add(Wake.KEY, key);
    }

    @Override
    public void wakeOne(String key) {
        add(Wake.ONE, key);
    }

    @Override
    public void wakeAll() {
        add(Wake.ALL, "");
    }

    private void add(byte kind, String key) {
        Wake wake = new Wake(kind, Objects.requireNonNull(key, "key"));
        wakeBytes += wake.encodedBytes();
        checkLimits(0);
        wakes.add(wake);
    }
}
