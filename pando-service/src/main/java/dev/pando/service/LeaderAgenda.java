package dev.pando.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.StateMachine;
import dev.pando.Status.Failure;
import dev.pando.service.agenda.AgendaScope;
import dev.pando.service.effects.HandlerRun;
import dev.pando.service.effects.TransactionBatch;
import dev.pando.service.store.EffectStore;
import dev.pando.service.values.Nulls;
import java.util.List;
import java.util.UUID;

/** What a transactional service's leader keeps in memory about its {@link Agenda}. Runs on the state machine thread. */
final class LeaderAgenda<W, V> {
    final Schedules<W, V> schedules;

    private final Handlers<W, V> handlers;
    private final List<OutboxPump<W, V>> pumps;

    LeaderAgenda(Handlers<W, V> handlers, EffectStore<W, V> store, long timeoutNanos) {
        this.handlers = handlers;
        this.schedules = new Schedules<>(handlers, store);
        OngoingFailures failures = new OngoingFailures(Failure.Kind.OUTBOX);
        this.pumps = handlers.outboxes().stream()
                .map(route -> new OutboxPump<>(route, handlers.service(), store, timeoutNanos, failures))
                .toList();
    }

    void onNewTerm() {
        schedules.onNewTerm();
        pumps.forEach(OutboxPump::onNewTerm);
    }

    /** Must precede the batch's handlers, whose messages are not committed. */
    void beginBatch(TransactionBatch batch) {
        pumps.forEach(pump -> pump.beginBatch(batch));
    }

    long nextBatchMs(TransactionBatch batch) {
        long dueMs = StateMachine.NO_DEADLINE;
        for (OutboxPump<W, V> pump : pumps) {
            dueMs = Math.min(dueMs, pump.nextBatchMs(batch));
        }
        return dueMs;
    }

    void stop() {
        pumps.forEach(OutboxPump::stop);
    }

    AgendaScope scopeOf(HandlerRun run) {
        return new Scope(run);
    }

    private final class Scope implements AgendaScope {
        private final HandlerRun run;

        Scope(HandlerRun run) {
            this.run = run;
        }

        @Override
        public long dateMs() {
            return run.dateMs();
        }

        @Override
        public Encoded encode(Command<?> command) {
            RequestType type = handlers.service().declarations().request(command.getClass());
            Nulls.check(command);
            return new Encoded(type.name(), new String(type.body().encode(command), UTF_8));
        }

        @Override
        @SuppressWarnings("unchecked") // the route is that of the same outbox
        public <M> Message encode(Outbox<M> outbox, M message) {
            OutboxRoute<M> route = (OutboxRoute<M>) handlers.outboxes().stream()
                    .filter(known -> known.outbox().equals(outbox))
                    .findAny()
                    .orElseThrow(() -> new IllegalArgumentException("Nothing delivers the messages of this " + outbox
                            + ". Keep the Outbox in one constant, and pass it to Handlers.onOutbox()."));
            String json = new String(route.json().encode(message, run::checkLimits), UTF_8);
            pumps.stream().filter(pump -> pump.serves(outbox)).forEach(OutboxPump::onSent);
            return new Message(outbox.name, outbox.maxMessages, randomId(), json);
        }

        /** Has the bits of version 4. */
        private UUID randomId() {
            long high = (run.random().nextLong() & ~0xf000L) | 0x4000L;
            return new UUID(high, (run.random().nextLong() >>> 2) | Long.MIN_VALUE);
        }

        @Override
        public void onScheduleChanged() {
            schedules.onChanged();
        }
    }
}
