package dev.pando.service.transactional;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.StateMachine;
import dev.pando.Status.Failure;
import dev.pando.service.Command;
import dev.pando.service.Outbox;
import dev.pando.service.agenda.AgendaListing;
import dev.pando.service.agenda.AgendaScope;
import dev.pando.service.agenda.StoredAgenda;
import dev.pando.service.declarations.RequestType;
import dev.pando.service.effects.FailureSources;
import dev.pando.service.effects.HandlerRun;
import dev.pando.service.effects.TransactionBatch;
import dev.pando.service.handlers.HandlerSet;
import dev.pando.service.handlers.OutboxRoute;
import dev.pando.service.outboxes.DeliveryLease;
import dev.pando.service.outboxes.OutboxPump;
import dev.pando.service.store.EffectStore;
import dev.pando.service.support.Causes;
import dev.pando.service.timers.Schedules;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The leader's in-memory state for scheduled commands and outbox deliveries. Runs on the state machine thread. */
final class LeaderAgenda<W, V> {
    final Schedules<W, V> schedules;

    private final HandlerSet<W, V> handlers;
    private final EffectStore<W, V> store;
    private final long timeoutNanos;
    private final FailureSources failures = new FailureSources(Failure.Kind.OUTBOX);
    private final DeliveryLease lease = new DeliveryLease();
    private final List<OutboxPump<W, V>> pumps;

    /** Whether the next batch must look for messages in outboxes that this release lacks. */
    private boolean mustFindStranded;

    LeaderAgenda(HandlerSet<W, V> handlers, EffectStore<W, V> store, long timeoutNanos) {
        this.handlers = handlers;
        this.store = store;
        this.timeoutNanos = timeoutNanos;
        this.schedules = new Schedules<>(handlers, store);
        this.pumps = handlers.outboxes().stream()
                .map(route -> new OutboxPump<>(route, handlers.service(), store, timeoutNanos, failures, lease))
                .toList();
    }

    void onNewTerm(TransactionBatch first) {
        lease.onNewTerm(first.startNanos);
        schedules.onNewTerm();
        failures.reset();
        pumps.forEach(OutboxPump::onNewTerm);
        mustFindStranded = store.hasAgenda();
    }

    /** Must run before the batch's handlers, so that deliveries do not see their uncommitted messages. */
    void beginBatch(TransactionBatch batch) {
        lease.beginBatch();
        schedules.beginBatch(batch.leader.dateMs());
        if (mustFindStranded) {
            mustFindStranded = false;
            reportStranded(batch);
        }
        pumps.forEach(pump -> pump.beginBatch(batch));
    }

    void endBatch(TransactionBatch batch) {
        lease.endBatch(batch);
    }

    /** Reports messages in outboxes that this release lacks. A leader with another release may have sent them. */
    private void reportStranded(TransactionBatch batch) {
        Optional<String> stranded;
        try {
            StrandedWork work = new StrandedWork(handlers);
            HandlerRun run = batch.startRun(timeoutNanos, 0);
            stranded = store.inspect(run, state -> Optional.ofNullable(work.findMessages(store.agendaOf(state))));
        } catch (Exception e) {
            stranded = Optional.of("The outboxes could not be read: " + Causes.describe(e));
        }
        if (stranded.isPresent()) {
            String summary = "The leader cannot deliver some messages of " + handlers.service() + ".";
            failures.report(this, batch, summary, new IllegalStateException(stranded.get()));
        } else if (failures.includes(this)) {
            failures.clear(this, batch);
        }
    }

    void retryNow() {
        pumps.forEach(OutboxPump::retryNow);
    }

    void onDropped(AgendaListing.Key key) {
        switch (key) {
            case AgendaListing.Key.OfTimer _ -> schedules.onChanged();
            case AgendaListing.Key.OfMessage(String outbox, long number) -> {
                pumps.stream().filter(pump -> pump.serves(outbox)).forEach(pump -> pump.onDropped(number));
                mustFindStranded = failures.includes(this);
            }
        }
    }

    long nextBatchMs(TransactionBatch batch) {
        long dueMs = mustFindStranded ? batch.leader.basis().timeMs() : StateMachine.NO_DEADLINE;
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
        public Encoded encode(Command<?> command) {
            RequestType type = handlers.service().declarations().request(command.getClass());
            return new Encoded(type.name(), new String(type.encodeScheduled(command), UTF_8));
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
            pumps.stream().filter(pump -> pump.serves(route.name())).forEach(OutboxPump::onSent);
            return new Message(route.name(), route.maxMessages(), randomId(), json);
        }

        /** Returns a version 4 UUID from the run's random source. The masks set the version and variant bits. */
        private UUID randomId() {
            long high = (run.random().nextLong() & ~0xf000L) | 0x4000L;
            return new UUID(high, (run.random().nextLong() >>> 2) | Long.MIN_VALUE);
        }

        @Override
        public long dueMsOf(String id, long timeMs) {
            return schedules.dueMsOf(run, id, timeMs);
        }

        @Override
        public void onScheduled(StoredAgenda.Due due) {
            schedules.onScheduled(due);
        }

        @Override
        public void onScheduleChanged() {
            schedules.onChanged();
        }
    }
}
