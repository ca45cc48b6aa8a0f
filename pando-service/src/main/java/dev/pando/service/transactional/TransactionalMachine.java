package dev.pando.service.transactional;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.CommandRejectedException;
import dev.pando.ConcurrentQueryable;
import dev.pando.FileStateMachine;
import dev.pando.Status.Failure;
import dev.pando.StoreMetrics;
import dev.pando.Usage;
import dev.pando.internal.service.AbandonableRun;
import dev.pando.internal.service.Evaluation;
import dev.pando.internal.service.Evaluator;
import dev.pando.service.Command;
import dev.pando.service.Query;
import dev.pando.service.calls.QueryCodec;
import dev.pando.service.calls.ServiceDefinition;
import dev.pando.service.declarations.EncodedOutcome;
import dev.pando.service.declarations.RequestType;
import dev.pando.service.declarations.ServiceOutcome;
import dev.pando.service.effects.Effect;
import dev.pando.service.effects.EffectChain;
import dev.pando.service.effects.HandlerRun;
import dev.pando.service.effects.TransactionBatch;
import dev.pando.service.handlers.Deadlines;
import dev.pando.service.handlers.HandlerSet;
import dev.pando.service.handlers.QueryableService;
import dev.pando.service.handlers.RequestStats;
import dev.pando.service.keys.KeyTable;
import dev.pando.service.keys.RequestKey;
import dev.pando.service.keys.StoredKeys;
import dev.pando.service.store.EffectStore;
import dev.pando.service.store.SharedStore;
import dev.pando.service.support.Causes;
import dev.pando.service.support.Unchecked;
import dev.pando.service.tables.TableStore;
import dev.pando.service.timers.DeadlineKinds;
import dev.pando.service.tools.Frame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a transactional service. As the leader, it evaluates migrations, deadlines and commands. On
 * every member it applies their effects, which runs no handler. Runs on the state machine thread.
 *
 * <p>A member whose services are all transactional and on SQLite returns results before SQLite's own commit, because
 * the log has made them durable. The JDBC driver cannot, because application threads read its database directly.
 */
public final class TransactionalMachine<W, V> extends QueryableService<V>
        implements Evaluator<ServiceOutcome>,
                FileStateMachine<Command<?>, ServiceOutcome>,
                ConcurrentQueryable<Query<?>, EncodedOutcome>,
                AutoCloseable {
    /**
     * The record that holds {@link EffectChain#lastId}. Its name sorts before those of {@link StoredKeys}' expiries.
     */
    private static final String LAST_EFFECT = "effect";

    private final ServiceDefinition service;
    private final EffectStore<W, V> store;
    private final int declaredVersion;
    private final long timeoutNanos;
    private final StoredKeys keys;
    private final EffectChain applied;
    private final CommandEvaluator<W> commands;
    private final LeaderAgenda<W, V> agenda;
    private final DeadlineKinds<W, V> deadlines;
    private final AgendaCommands<W, V> operator;
    private final StrandedWork strandedWork;

    /** The highest version that needs no further migration. Any thread may read it. */
    private volatile int readyVersion;

    /** Null except during an evaluation. */
    private @Nullable TransactionBatch batch;

    /** Whether the current or last batch has evaluated a migration, and so nothing else. */
    private boolean isMigrating;

    /** The term of the last batch. */
    private long term;

    /** A migration may take long to fail, so a leader tries it only once in its term. */
    private boolean hasMigrationFailed;

    public TransactionalMachine(
            HandlerSet<W, V> handlers, EffectStore<W, V> store, int declaredVersion, long timeoutNanos) {
        super(handlers);
        byte[] lastEffect = store.records().read(LAST_EFFECT);
        this.service = handlers.service();
        this.store = store;
        this.declaredVersion = declaredVersion;
        this.timeoutNanos = timeoutNanos;
        this.keys = new StoredKeys(store.records());
        this.applied = new EffectChain(lastEffect == null ? 0 : Codec.longs().decode(lastEffect));
        this.commands = new CommandEvaluator<>(handlers, store, keys, timeoutNanos, this::statsOf);
        this.agenda = new LeaderAgenda<>(handlers, store, timeoutNanos);
        this.deadlines = new DeadlineKinds<>(allDeadlines(handlers), service, store, timeoutNanos);
        this.operator = new AgendaCommands<>(store, agenda, deadlines, timeoutNanos);
        this.strandedWork = new StrandedWork(handlers);
        publishReadyVersion();
    }

    @SuppressWarnings("unchecked") // tables have those type arguments
    private List<Deadlines<W, V>> allDeadlines(HandlerSet<W, V> handlers) {
        List<Deadlines<W, V>> all = new ArrayList<>();
        if (store instanceof TableStore tables) {
            all.add((Deadlines<W, V>) tables.indexBuilder());
        }
        Optional.ofNullable(handlers.deadlines()).ifPresent(all::add);
        if (store.hasAgenda()) {
            all.add(agenda.schedules);
        }
        return all;
    }

    // Evaluating

    @Override
    public boolean begin(Evaluation leader) {
        Evaluation.Basis basis = leader.basis();
        TransactionBatch next = new TransactionBatch(leader, versionAt(basis), applied.lastId(), agenda::scopeOf);
        batch = next;
        if (term != basis.term()) {
            term = basis.term();
            hasMigrationFailed = false;
            agenda.onNewTerm(next);
            deadlines.endBackoff();
        }
        isMigrating = readyVersion < basis.agreedVersion() && !hasMigrationFailed;
        if (isMigrating) {
            migrate(next);
            return false;
        }
        int maxChangeBytes = basis.maxEffectBytes() - Effect.MAX_OVERHEAD_BYTES;
        for (byte[] changes : store.upkeep(maxChangeBytes, leader.protocolLevel())) {
            next.addOwn(Effect.UPKEEP, changes);
        }
        next.reviewLock(store);
        agenda.beginBatch(next);
        deadlines.beginBatch(next);
        return true;
    }

    /** The catalog activates a version shortly after its migration, but handlers must see both change together. */
    private int versionAt(Evaluation.Basis basis) {
        int activated = Math.min(basis.activeVersion(), readyVersion);
        return Math.min(declaredVersion, Math.max(store.migratedVersion(), activated));
    }

    private void migrate(TransactionBatch alone) {
        int version = store.nextMigration().orElseThrow();
        HandlerRun run = alone.startRun(Evaluation.NO_TIMEOUT, 0);
        byte[] changes;
        try {
            changes = store.evaluateMigration(run, alone.leader.basis().agreedVersion());
        } catch (Throwable thrown) {
            hasMigrationFailed = true;
            String summary = "Migration " + version + " of " + service + " failed, and changed nothing. The service"
                    + " continues without it. Deploy a corrected release or the previous one, or correct the data and"
                    + " restart the leader.";
            alone.leader.reportFailure(Failure.Kind.MIGRATION, summary, run.causeOf(thrown));
            alone.leader.addEffect(alone.link(run.toRejection(Effect.MIGRATION, Effect.Ending.FAILED, "")));
            return;
        }
        alone.leader.addEffect(alone.link(run.toEffect(Effect.MIGRATION, null, changes)));
        alone.leader.clearFailure(Failure.Kind.MIGRATION);
        deadlines.endBackoff();
    }

    @Override
    public byte[] evaluate(byte[] command, long session) {
        TransactionBatch current = Objects.requireNonNull(batch);
        deadlines.beforeCommand(current);
        current.leader.requireCaller(); // the deadlines may have taken long
        Effect effect = Frame.isBuiltIn(command)
                ? operator.evaluate(current, command, session)
                : commands.evaluate(current, command, session);
        if (!effect.changesNothing()) {
            deadlines.afterChange();
        }
        return current.link(effect);
    }

    @Override
    public byte @Nullable [] onAbandoned() {
        TransactionBatch current = Objects.requireNonNull(batch);
        Effect failure = current.onAbandoned.get();
        return failure == null ? null : current.link(failure);
    }

    @Override
    public long timeoutNanos() {
        return timeoutNanos;
    }

    @Override
    public long end() {
        TransactionBatch current = Objects.requireNonNull(batch);
        long dueMs = isMigrating ? 0 : Math.min(deadlines.nextBatchMs(current), agenda.nextBatchMs(current));
        agenda.endBatch(current);
        batch = null;
        store.rollBack();
        return dueMs;
    }

    @Override
    public int readyVersion() {
        return readyVersion;
    }

    private void publishReadyVersion() {
        OptionalInt next = store.nextMigration();
        readyVersion = next.isPresent() ? next.getAsInt() - 1 : Integer.MAX_VALUE;
    }

    // Applying

    @Override
    public ServiceOutcome applyEffect(CommandContext context, ByteBuffer encoded) {
        Effect effect = applied.follow(encoded);
        count(effect);
        if (effect.ending() != Effect.Ending.RETURNED) {
            if (effect.name().equals(Effect.MIGRATION)) {
                store.applyFailedMigration();
            }
            throw effect.toRejection();
        }
        if (effect.changes().length > 0) {
            applyChanges(effect);
        }
        RequestKey key = effect.key();
        if (key != null) {
            keys.add(key.usedAt(context.timeMs(), effect.outcome()));
        }
        effect.wakes().forEach(wake -> wake.repeatOn(context));
        return new ServiceOutcome.Evaluated(effect.outcome());
    }

    @Override
    public ServiceOutcome resultOf(ByteBuffer encoded) {
        Effect effect = EffectChain.decode(encoded);
        count(effect);
        if (effect.ending() != Effect.Ending.RETURNED) {
            throw effect.toRejection();
        }
        return new ServiceOutcome.Evaluated(effect.outcome());
    }

    @Override
    public long progress() {
        return store.progress();
    }

    @Override
    public long takeBackgroundNanos() {
        return store.takeBackgroundNanos();
    }

    @Override
    public boolean hasCostlyReplay() {
        return store.hasCostlyReplay();
    }

    @Override
    public boolean allowsEarlyResults() {
        return store.allowsEarlyResults();
    }

    @Override
    public String replayCode() {
        return store.replayCode();
    }

    @Override
    public boolean takeCheckpointRequest() {
        return store.takeCheckpointRequest();
    }

    /** Every member counts the commands, so that any console shows a failing handler. */
    private void count(Effect effect) {
        RequestStats stats = findStats(effect.name());
        if (stats == null) {
            return; // a migration, a deadline, or the command of another release
        }
        switch (effect.ending()) {
            case RETURNED -> stats.ended(effect.outcome());
            case REJECTED -> stats.rejected();
            case FAILED -> stats.failed(new String(effect.outcome(), UTF_8));
        }
    }

    @Override
    public byte[] encodeResult(ServiceOutcome result) {
        return ((ServiceOutcome.Evaluated) result).json();
    }

    private void applyChanges(Effect effect) {
        try {
            store.apply(effect.changes(), effect.dateMs());
        } catch (CommandRejectedException e) { // other members have the changes, so this one must not continue
            throw new IllegalStateException("The store has rejected committed changes.", e);
        }
    }

    @Override
    public ServiceOutcome apply(CommandContext context, Command<?> command) {
        throw new UnsupportedOperationException("The commands of transactional " + service + " need a leader that"
                + " evaluates them. Run the service on a member, such as one of a TestCluster.");
    }

    /** Request keys expire without application code, so every member removes them by itself. */
    @Override
    public long nextDeadlineMs() {
        return keys.earliestExpiryMs();
    }

    @Override
    public void onDeadline(CommandContext context) {
        keys.expire(context.timeMs());
    }

    @Override
    public void endBatch() {
        store.records().write(Map.of(LAST_EFFECT, Codec.longs().encode(applied.lastId())), List.of());
        store.endBatch();
        publishReadyVersion();
    }

    @Override
    public KeyTable keys() {
        return keys;
    }

    @Override
    protected boolean isOpenToHandlers() {
        return !(store instanceof SharedStore shared) || shared.isOpenToHandlers();
    }

    @Override
    public @Nullable String objection() {
        return store.objection();
    }

    @Override
    public @Nullable String findStrandedWork() {
        if (!store.hasAgenda() || store.holdsReads()) {
            return null;
        }
        try (ConcurrentQueryable.Read<Optional<String>> read =
                store.beginRead(state -> Optional.ofNullable(strandedWork.find(store.agendaOf(state))))) {
            return Objects.requireNonNull(read.run()).orElse(null);
        } catch (Exception e) {
            return "Its scheduled commands and outboxes could not be read: " + Causes.describe(e);
        }
    }

    @Override
    public boolean holdsReads() {
        return store.holdsReads();
    }

    @Override
    public ConcurrentQueryable.Read<EncodedOutcome> beginRead(Query<?> query) {
        if (query instanceof QueryCodec.OfTool tool) {
            return beginBuiltIn(tool, store);
        }
        RequestType type = service.declarations().request(query.getClass());
        if (type.isOfStore() && store instanceof SharedStore shared) {
            Object result = shared.readOwn(query);
            return () -> run(type, () -> result);
        }
        RequestStats stats = statsOf(type);
        return store.beginRead(state -> {
            AbandonableRun thread = AbandonableRun.current();
            thread.admit(stats.handler());
            return thread.call(() -> run(query, state));
        });
    }

    @Override
    protected EncodedOutcome readNow(Query<?> query) {
        ConcurrentQueryable.Read<EncodedOutcome> read = beginRead(query);
        return AbandonableRun.current()
                .withCleanup(() -> Unchecked.call(() -> Objects.requireNonNull(read.run())), read::close);
    }

    @Override
    public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
        return store.checkpoint(empty);
    }

    @Override
    public Optional<Boolean> mayInterruptQueries() {
        return store.mayInterruptQueries();
    }

    @Override
    public Optional<Usage> usage() {
        return store.usage();
    }

    @Override
    public Optional<String> writeStall() {
        return store.writeStall();
    }

    @Override
    public Optional<StoreMetrics> storeMetrics() {
        return store.storeMetrics();
    }

    @Override
    public void close() {
        agenda.stop();
        store.close();
    }
}
