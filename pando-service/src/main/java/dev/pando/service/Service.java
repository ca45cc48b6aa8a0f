package dev.pando.service;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pando.AccessRole;
import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.CommandRejectedException;
import dev.pando.MachineContext;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.NotDoneException;
import dev.pando.PandoClient;
import dev.pando.QueryType;
import dev.pando.QuotaExceededException;
import dev.pando.RaftOptions;
import dev.pando.service.calls.MachineClient;
import dev.pando.service.calls.ServiceDefinition;
import dev.pando.service.declarations.Declarations;
import dev.pando.service.declarations.RequestType;
import dev.pando.service.keys.KeyBudget;
import dev.pando.service.keys.KeyLimits;
import dev.pando.service.replay.HeapFactory;
import dev.pando.service.replay.HeapMachine;
import dev.pando.service.replay.StoreMachine;
import dev.pando.service.snapshot.StateFormat;
import dev.pando.service.store.StoreProvider;
import dev.pando.service.transactional.TransactionalPlacement;
import dev.pando.service.values.JacksonVersion;
import dev.pando.service.values.JsonType;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Declares the commands, queries and errors of a replicated service. The members and their callers share one
 * declaration, usually a constant. Immutable: each method that declares something returns a copy.
 *
 * <pre>{@code
 * static final Service SHOP = Service.named("shop")
 *         .command("place", Place.class)
 *         .query("stock", Stock.class)
 *         .error("out-of-stock", OutOfStock.class);
 *
 * RaftOptions options = SHOP.transactional(Tables.onHeap(ORDERS, STOCK))
 *         .onCommand(Place.class, Shop::place)
 *         .onQuery(Stock.class, Shop::stock)
 *         .register(Raft.options());
 *
 * Order order = SHOP.of(member).submit(new Place("tea", 2));
 * }</pre>
 *
 * <p>The log holds the declared names, so you may rename a class, but never change its declared name. A name has 1 to
 * 100 ASCII letters, digits, dots, hyphens and underscores. The methods throw {@link IllegalArgumentException} for a
 * repeated name or class, and for a type that cannot be written and read as JSON.
 *
 * @apiNote Application API.
 */
public final class Service {
    private final Declarations declarations;
    private final @Nullable KeyLimits statedKeyLimits;
    private final OptionalInt statedVersion;
    private final ServiceDefinition definition;

    private Service(Declarations declarations, @Nullable KeyLimits statedKeyLimits, OptionalInt statedVersion) {
        KeyLimits keyLimits = Objects.requireNonNullElse(statedKeyLimits, KeyLimits.DEFAULT);
        int version = statedVersion.orElse(declarations.highestVersion());
        this.declarations = declarations;
        this.statedKeyLimits = statedKeyLimits;
        this.statedVersion = statedVersion;
        this.definition = new ServiceDefinition(declarations, keyLimits, version);
    }

    /** Starts the declaration of a service. The name identifies its state machine in the cluster. */
    public static Service named(String name) {
        JacksonVersion.check();
        return named(name, JsonType.newMapper());
    }

    /**
     * Like {@link #named(String)}, with your own mapper for commands, queries, results, errors and rows, as Kotlin's
     * classes need. Configure the mapper in the same way in every process.
     */
    public static Service named(String name, ObjectMapper mapper) {
        Objects.requireNonNull(mapper, "mapper");
        JacksonVersion.check();
        return new Service(new Declarations(name, mapper), null, OptionalInt.empty());
    }

    public String name() {
        return definition.name();
    }

    public Service command(String name, Class<? extends Command<?>> command) {
        return with(declarations.withRequest(name, command, Command.class));
    }

    public Service query(String name, Class<? extends Query<?>> query) {
        return with(declarations.withRequest(name, query, Query.class));
    }

    /**
     * Declares an exception class of yours that handlers may throw. The caller receives an exception of that class,
     * with the same message and fields, but without the cause and any transient fields. An undeclared subclass arrives
     * as its declared superclass.
     *
     * <p>A {@link Store} undoes the changes of a command that throws a declared error. On the heap, the handler must
     * throw before it changes anything.
     */
    public Service error(String name, Class<? extends RuntimeException> error) {
        return with(declarations.withError(name, error));
    }

    /**
     * States the version that added a declared command. Until all members run that version, submitting the command
     * fails with {@link NotDoneException}.
     */
    public <C extends Command<?>> Service since(int version, Class<C> command) {
        return since(version, command, any -> true);
    }

    /** Like {@link #since(int, Class)}, for only those commands that use something new, such as an added component. */
    public <C extends Command<?>> Service since(int version, Class<C> command, Predicate<? super C> usesNewFeature) {
        Objects.requireNonNull(usesNewFeature, "usesNewFeature");
        RequestType declared = declarations.request(command);
        return with(declarations.replacing(declared.since(version, value -> usesNewFeature.test(command.cast(value)))));
    }

    /**
     * Sets the {@linkplain MachineType#withVersion version} that this release implements. The default is the highest
     * one that was passed to {@code since}, or 0. Unless the service is {@link #transactional}, raise it when you
     * change what a handler does.
     */
    public Service version(int version) {
        return new Service(declarations, statedKeyLimits, OptionalInt.of(version));
    }

    /** Sets the role that a remote caller needs for a declared command, instead of {@link AccessRole#WRITE}. */
    public Service requireRole(AccessRole role, Class<? extends Command<?>> command) {
        Objects.requireNonNull(role, "role");
        return with(declarations.replacing(declarations.request(command).withRole(role)));
    }

    /**
     * Sets how long {@linkplain ServiceClient#withKey request keys} are kept, and how many. The defaults are an hour
     * and a million, or on the heap as many keys as fit in a quarter of the leader's heap. Each command carries its
     * caller's values, so a release may change them without a new version.
     *
     * <p>A key belongs to one service, and is kept for at least that time after its first use.
     *
     * <p>Pando never lowers a limit that you set here. If you set none for a service on the heap, give all members the
     * same heap, because the default depends on the leader's.
     *
     * @param time from a second to ten years of {@linkplain CommandContext#timeMs replicated time}
     * @param maxKeys while this many keys are kept, a command with a new key fails with {@link QuotaExceededException}
     */
    public Service keepKeys(Duration time, int maxKeys) {
        return new Service(declarations, KeyLimits.of(time, maxKeys), statedVersion);
    }

    private Service with(Declarations changed) {
        return new Service(changed, statedKeyLimits, statedVersion);
    }

    /**
     * Starts an implementation in which each command is an ordinary transaction. Only the leader runs a command's
     * handler, and the log holds its changes. The handler may therefore use the clock, random numbers and any library,
     * and a release may change it without a version.
     *
     * <p>If a handler throws, nothing changes. Its caller receives the declared error, or else a
     * {@link CommandRejectedException} that names the cause. A handler may run again, for example after a leader
     * change, and only one run takes effect. It must therefore keep all state in the store.
     *
     * <p>The service's version is at least that of the store's last migration. A deployed service cannot switch between
     * this method and {@link #onStore}, except by an import.
     *
     * @param store {@link Tables}, or a {@code Sqlite} database
     * @throws IllegalArgumentException if the service's mapper cannot write or read the values of a table
     */
    public <W, V> Handlers<W, V> transactional(TransactionalStore<W, V> store) {
        Objects.requireNonNull(store, "store");
        @SuppressWarnings("unchecked") // a store's provider has the store's type arguments
        StoreProvider<W, V> declared = (StoreProvider<W, V>) store.provider();
        StoreProvider<W, V> provider =
                declared.withMapper(declarations.mapper()).forService(this);
        return new Handlers<>(this, new TransactionalPlacement<>(provider, TransactionalPlacement.DEFAULT_TIMEOUT));
    }

    /**
     * Starts an implementation whose state is an object on the heap. A snapshot holds all of its fields that are
     * neither static nor transient. {@code docs/reference/services.md} lists the types that they may have.
     * A query must not change the state, constructors run again at each replay and snapshot, and a new enum constant in
     * a command needs a {@linkplain #since version}.
     *
     * @param factory returns a new, empty state at each call. A member also calls it to verify each snapshot
     * @throws IllegalArgumentException if a snapshot cannot hold one of the fields
     */
    public <S> Handlers<S, S> onHeap(Supplier<S> factory) {
        HeapMachine.requireNewInstances(factory);
        return onHeapWith(factory, StateFormat.ofFields(factory));
    }

    /**
     * Like {@link #onHeap(Supplier)}, with your own codec for snapshots of the state. Pando does not verify those, and
     * the codec cannot read snapshots in the default format.
     */
    public <S> Handlers<S, S> onHeap(Supplier<S> factory, Codec<S> snapshots) {
        HeapMachine.requireNewInstances(factory);
        return onHeapWith(factory, StateFormat.of(Objects.requireNonNull(snapshots, "snapshots")));
    }

    private <S> Handlers<S, S> onHeapWith(Supplier<S> factory, StateFormat<S> format) {
        return new Handlers<S, S>(this, (options, handlers) -> {
            Supplier<HeapMachine<S>> machines = () -> new HeapMachine<>(handlers, factory.get(), format);
            return options.machine(
                    definition.type(), new HeapFactory<>(machines, KeyBudget.OF_PROCESS, statedKeyLimits == null));
        });
    }

    /**
     * Starts an implementation whose state is on disk, as in {@code onStore(RocksStore::new)}.
     *
     * @param factory opens the store, like the factory of {@link RaftOptions#machineInDirectory}
     */
    public <W, V> Handlers<W, V> onStore(Function<MachineContext, ? extends Store<W, V>> factory) {
        Objects.requireNonNull(factory, "factory");
        return new Handlers<W, V>(
                this,
                (options, handlers) -> options.machineInDirectory(
                        definition.type(), context -> StoreMachine.open(handlers, factory, context)));
    }

    /**
     * Returns a handle that calls this service through a member.
     *
     * @throws IllegalArgumentException if the member has not registered this service
     */
    public ServiceClient of(Member member) {
        return new MachineClient(definition, definition.machineOn(member));
    }

    /** Returns a handle that calls this service from outside the cluster. */
    public ServiceClient of(PandoClient client) {
        return new MachineClient(definition, client.machine(definition.type()));
    }

    /** Returns the type of this service's queries, for the testkit's {@code MachineSimulation.queries}. */
    public QueryType<Query<?>, ?> queryType() {
        return definition.queries();
    }

    ServiceDefinition definition() {
        return definition;
    }

    @Override
    public String toString() {
        return definition.toString();
    }
}
