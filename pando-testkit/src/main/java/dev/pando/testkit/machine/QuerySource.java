package dev.pando.testkit.machine;

import dev.pando.ConcurrentQueryable;
import dev.pando.MachineType;
import dev.pando.QueryType;
import dev.pando.Queryable;
import dev.pando.StateMachine;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Generates an application's queries and runs them: those of its command type, or those of a {@link Queryable}. */
public final class QuerySource<Q, A> {
    private final CheckedCodec<Q> queries;
    private final CheckedCodec<A> results;
    private final @Nullable Function<RandomGenerator, ? extends Q> generator;

    /** Whether the queries go to {@link Queryable#read} instead of {@link StateMachine#query}. */
    private final boolean isTyped;

    private QuerySource(
            CheckedCodec<Q> queries,
            CheckedCodec<A> results,
            @Nullable Function<RandomGenerator, ? extends Q> generator,
            boolean isTyped) {
        this.queries = queries;
        this.results = results;
        this.generator = generator;
        this.isTyped = isTyped;
    }

    /** @param generator null if the application gave none */
    public static <C, R> QuerySource<C, R> ofCommandType(
            MachineType<C, R> type, @Nullable Function<RandomGenerator, ? extends C> generator) {
        return new QuerySource<>(
                new CheckedCodec<>(type.commands(), "The command codec"),
                new CheckedCodec<>(type.results(), "The result codec"),
                generator,
                false);
    }

    public static <Q, A> QuerySource<Q, A> of(QueryType<Q, A> type, Function<RandomGenerator, ? extends Q> generator) {
        return new QuerySource<>(
                new CheckedCodec<>(type.queries(), "The query codec"),
                new CheckedCodec<>(type.results(), "The codec of query results"),
                generator,
                true);
    }

    boolean hasGenerator() {
        return generator != null;
    }

    boolean areConcurrentOn(@Nullable StateMachine<?, ?> machine) {
        return isTyped && machine instanceof ConcurrentQueryable;
    }

    CheckedCodec<A> results() {
        return results;
    }

    /** Returns an instance's type, with the codec that encodes the results of its queries. */
    MachineType<?, ?> typeOfResults(Instance<?, ?> instance) {
        MachineType<?, ?> type = instance.subject().type();
        if (!isTyped) {
            return type;
        }
        QueryType<?, ?> own = typeOf((Queryable<?, ?>) instance.machine());
        return new MachineType<>(type.name(), own.queries(), own.results(), type.kind(), type.version());
    }

    /** Returns null if the application gave no generator. */
    byte @Nullable [] next(RandomGenerator random) {
        Function<RandomGenerator, ? extends Q> source = generator;
        return source == null
                ? null
                : queries.encode(Check.GENERATOR.call(() -> "The query generator", () -> source.apply(random)));
    }

    String show(byte[] query) {
        return queries.show(query);
    }

    /** @throws IllegalArgumentException if the state machine has no method for these queries */
    void requireSupportedBy(StateMachine<?, ?> machine) {
        if (isTyped && !(machine instanceof Queryable)) {
            throw new IllegalArgumentException(machine.getClass().getName() + " does not implement Queryable, so it"
                    + " cannot run queries of a QueryType. Implement it, or call queries() with only a generator.");
        }
    }

    <C, R> CallOutcome run(Subject<C, R> subject, StateMachine<C, R> machine, byte[] encoded) {
        if (isTyped) {
            return read((Queryable<?, ?>) machine, encoded);
        }
        C query = subject.commands().decode(encoded);
        return CallOutcome.of(() -> machine.query(query), subject.results());
    }

    private static <Q, A> CallOutcome read(Queryable<Q, A> machine, byte[] encoded) {
        Q query = decode(machine, encoded);
        return CallOutcome.of(() -> machine.read(query), resultsOf(machine));
    }

    /** See {@link Instance#beginRead}. */
    static <Q, A> Supplier<CallOutcome> begin(ConcurrentQueryable<Q, A> machine, byte[] encoded, Instance<?, ?> owner) {
        Q query = decode(machine, encoded);
        ConcurrentQueryable.Read<A> read;
        try {
            read = Objects.requireNonNull(machine.beginRead(query), "beginRead() returned null.");
        } catch (Exception | Error e) {
            Check.rethrowFatal(e);
            return () -> new CallOutcome(null, e);
        }
        Runnable close = owner.releaseLater("The read's close()", read::close);
        return () -> {
            CallOutcome outcome = CallOutcome.of(read::run, resultsOf(machine));
            close.run();
            return outcome;
        };
    }

    /** Uses the state machine's own codecs, as a member does for a client. */
    private static <Q> Q decode(Queryable<Q, ?> machine, byte[] encoded) {
        return new CheckedCodec<>(typeOf(machine).queries(), "The query codec of queryType()").decode(encoded);
    }

    private static <A> CheckedCodec<A> resultsOf(Queryable<?, A> machine) {
        return new CheckedCodec<>(typeOf(machine).results(), "The result codec of queryType()");
    }

    private static <Q, A> QueryType<Q, A> typeOf(Queryable<Q, A> machine) {
        return Check.THROWS.call(() -> "queryType()", machine::queryType);
    }
}
