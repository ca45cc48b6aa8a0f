package dev.pando.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Consistency;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.service.GeneratedTypes.Sample;
import dev.pando.service.GeneratedTypes.Trait;
import dev.pando.service.calls.CommandCodec;
import dev.pando.service.calls.DeclaredJson;
import dev.pando.service.tools.JsonCalls;
import dev.pando.service.values.InvalidJsonException;
import dev.pando.service.values.Property;
import dev.pando.service.values.Types;
import dev.pando.testsupport.Sweep;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sends a value of each generated type through every path: a row, a request from Java and as JSON, a result, an
 * error, a scheduled command and an outbox's message. It arrives equal, or, if JSON cannot hold it, the call fails.
 * JSON with a mistake is rejected, and a later release never invents a value for a field that has none.
 */
@Tag("real-clock")
@Tag("slow")
@SuppressWarnings("unchecked") // the generated classes have no static type
final class RandomExactnessTest {
    private static final int TYPES_PER_SEED = 30;

    @TempDir
    Path dir;

    /** What the latest handler has received. */
    private final AtomicReference<Object> received = new AtomicReference<>();

    private final TestLeader leader = new TestLeader();

    /** Schedules a command or sends a message. */
    record Start() implements Command<Void> {}

    /** Returns a release's handlers that pass a value on as a scheduled command, or as an outbox's message. */
    private interface AgendaPath {
        Handlers<Transaction, ReadTransaction> handlersOf(String release) throws Exception;
    }

    /** One type of {@link GeneratedTypes}. A <i>role</i> names a class around it, such as "Row" or "Send". */
    private record Subject(Sample sample, int number, ClassLoader classes) {
        <T> Class<T> type(String release, String role) throws ClassNotFoundException {
            return (Class<T>) classes.loadClass(release + "$" + role + number);
        }

        <T> Class<T> type(String role) throws ClassNotFoundException {
            return type("First", role);
        }

        Object value() throws ReflectiveOperationException {
            Method factory = classes.loadClass("First").getMethod("value" + number);
            factory.setAccessible(true);
            return factory.invoke(null);
        }

        @SuppressWarnings("TypeParameterUnusedInFormals") // the types are generated, so callers cannot name them
        <T> T create(String role, Object argument) throws ReflectiveOperationException {
            Constructor<?> constructor = type(role).getDeclaredConstructors()[0];
            constructor.setAccessible(true);
            return (T) constructor.newInstance(argument);
        }

        Table<String, Object> table(String release) throws ClassNotFoundException {
            return Table.of("t", String.class, type(release, "Row"));
        }
    }

    static int[] seeds() {
        return Sweep.seeds(10, 1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachValueArrivesEqualOnEveryPathOrFails(int seed) throws Exception {
        GeneratedTypes types = new GeneratedTypes(seed);
        List<Sample> samples =
                IntStream.range(0, TYPES_PER_SEED).mapToObj(types::add).toList();
        try (URLClassLoader classes = types.compile(dir)) {
            List<Subject> subjects = IntStream.range(0, TYPES_PER_SEED)
                    .mapToObj(number -> new Subject(samples.get(number), number, classes))
                    .toList();
            Service service = declare(subjects);
            try (Member member = start(service.onHeap(Bank::new), subjects)) {
                for (Subject subject : subjects) {
                    checkOutcomes(subject, service.of(member));
                }
            }
            try (Member member = start(service.transactional(Tables.onHeap()), subjects)) {
                for (Subject subject : subjects) {
                    checkJavaCalls(subject, service.of(member));
                    checkJsonCalls(subject, new DeclaredJson(service.definition()).on(member));
                    checkRows(subject);
                    checkEarlierClient(subject);
                    checkAgenda(subject, "a scheduled command", release -> scheduling(subject, release));
                    if (!subject.sample.is(Trait.UNWRAPPED)) {
                        checkAgenda(subject, "a message", release -> sending(subject, release));
                    }
                }
            }
        }
    }

    private static Service declare(List<Subject> subjects) throws ClassNotFoundException {
        Service service = Service.named("s");
        for (Subject subject : subjects) {
            service = service.command("send" + subject.number, subject.<Command<Object>>type("Send"))
                    .command("fetch" + subject.number, subject.<Command<Object>>type("Fetch"))
                    .query("ask" + subject.number, subject.<Query<Object>>type("Ask"))
                    .query("look" + subject.number, subject.<Query<Object>>type("Look"))
                    .error("error" + subject.number, subject.<RuntimeException>type("Error"));
        }
        return service;
    }

    private Member start(Handlers<?, ?> empty, List<Subject> subjects) throws ClassNotFoundException {
        Handlers<?, ?> handlers = empty;
        for (Subject subject : subjects) {
            handlers = handlers.onCommand(subject.<Command<Object>>type("Send"), (tx, it) -> receive(it))
                    .onQuery(subject.<Query<Object>>type("Ask"), (tx, it) -> receive(it))
                    .onCommand(subject.<Command<Object>>type("Fetch"), (tx, it) -> respond(subject, it))
                    .onQuery(subject.<Query<Object>>type("Look"), (tx, it) -> respond(subject, it));
        }
        return handlers.register(Raft.options()).ephemeral().start(":0");
    }

    private Object receive(Object request) {
        received.set(fieldOf(request));
        return null;
    }

    private static Object respond(Subject subject, Object request) throws ReflectiveOperationException {
        if (fieldOf(request).equals(true)) {
            throw subject.<RuntimeException>create("Error", subject.value());
        }
        return subject.value();
    }

    private static Object fieldOf(Object holder) {
        return Property.readableOf(holder.getClass()).getFirst().read(holder);
    }

    private void checkJavaCalls(Subject subject, ServiceClient client) throws Exception {
        Command<Object> send = subject.create("Send", subject.value());
        Query<Object> ask = subject.create("Ask", subject.value());
        check(subject, "a command", () -> receivedBy(() -> client.submit(send)));
        check(subject, "a query", () -> receivedBy(() -> client.read(ask)));
        checkOutcomes(subject, client);
    }

    private static void checkOutcomes(Subject subject, ServiceClient client) throws Exception {
        check(subject, "a command's result", () -> client.submit(subject.<Command<Object>>create("Fetch", false)));
        check(subject, "a query's result", () -> client.read(subject.<Query<Object>>create("Look", false)));
        Command<Object> fetch = subject.create("Fetch", true);
        Query<Object> look = subject.create("Look", true);
        check(subject, "a command's error", () -> errorOf(subject, () -> client.submit(fetch)));
        check(subject, "a query's error", () -> errorOf(subject, () -> client.read(look)));
    }

    private Object receivedBy(Callable<?> call) throws Exception {
        received.set(null);
        call.call();
        return received.get();
    }

    private static Object errorOf(Subject subject, Callable<?> call) throws Exception {
        try {
            throw new AssertionError("The call has returned " + call.call());
        } catch (RuntimeException e) {
            if (!subject.type("Error").isInstance(e)) {
                throw e;
            }
            return fieldOf(e);
        }
    }

    private void checkJsonCalls(Subject subject, JsonCalls calls) throws Exception {
        for (boolean isCommand : List.of(true, false)) {
            if (!subject.sample.is(Trait.LOSSY)) {
                check(
                        subject,
                        "JSON",
                        () -> receivedBy(() -> call(subject, calls, isCommand, subject.sample.json())
                                .get()));
            }
            for (String mistake : subject.sample.mistakes()) {
                assertThatThrownBy(
                                () -> call(subject, calls, isCommand, mistake).get(), "%s", mistake)
                        .as("%s as %s", mistake, subject.sample)
                        .hasCauseInstanceOf(
                                subject.sample.is(Trait.LOSSY)
                                        ? IllegalArgumentException.class
                                        : InvalidJsonException.class);
            }
        }
    }

    private static CompletableFuture<?> call(Subject subject, JsonCalls calls, boolean isCommand, String value) {
        byte[] json = ("{`value`:" + value + "}").replace('`', '"').getBytes(UTF_8);
        return isCommand
                ? calls.submit("send" + subject.number, json, null, null)
                : calls.read("ask" + subject.number, json, Consistency.LINEARIZABLE);
    }

    private static Service serviceOf(Subject subject, String release) throws ClassNotFoundException {
        return Service.named("s")
                .command("start", Start.class)
                .command("send", subject.<Command<Object>>type(release, "Send"));
    }

    private static void checkEarlierClient(Subject subject) throws Exception {
        if (subject.sample.is(Trait.LOSSY)) {
            return;
        }
        byte[] sent = new CommandCodec(serviceOf(subject, "First").definition())
                .encode(subject.create("Send", subject.value()));
        CommandCodec later = new CommandCodec(serviceOf(subject, "Primitive").definition());
        if (subject.sample.is(Trait.CHANGED)) {
            assertThatThrownBy(() -> later.decode(sent), "%s", subject.sample).hasMessageContaining("limit");
        } else {
            check(subject, "an earlier client's command", () -> fieldOf(later.decode(sent)));
        }
    }

    private Handlers<Transaction, ReadTransaction> scheduling(Subject subject, String release) throws Exception {
        Command<Object> send = subject.create("Send", subject.value());
        Instant due = Instant.ofEpochMilli(leader.dateMs + 1);
        return serviceOf(subject, release)
                .transactional(Tables.onHeap())
                .onVoidCommand(Start.class, (tx, _) -> tx.schedule("id", due, send))
                .onCommand(subject.<Command<Object>>type(release, "Send"), (_, it) -> receive(it));
    }

    private Handlers<Transaction, ReadTransaction> sending(Subject subject, String release) throws Exception {
        Outbox<Object> outbox = Outbox.of("o", subject.type(release, "Row"));
        Object message = subject.create("Row", subject.value());
        return Service.named("s")
                .command("start", Start.class)
                .transactional(Tables.onHeap())
                .onVoidCommand(Start.class, (tx, _) -> tx.send(outbox, message))
                .onOutbox(outbox, (_, it) -> receive(it));
    }

    private void checkAgenda(Subject subject, String name, AgendaPath path) throws Exception {
        try (OpenTables tables = new OpenTables(dir, Tables.onHeap())) {
            check(subject, name, () -> {
                start(path, tables);
                return runAgenda(path, "First", tables);
            });
            if (subject.sample.is(Trait.LOSSY)) {
                return;
            }
            start(path, tables);
            if (subject.sample.is(Trait.CHANGED)) {
                assertThat(runAgenda(path, "Primitive", tables))
                        .as("%s", subject.sample)
                        .isNull();
                assertThat(leader.logged.getFirst()).hasMessageContaining("limit");
            }
            String reading = subject.sample.is(Trait.CHANGED) ? "First" : "Primitive";
            check(subject, name + " that has waited", () -> runAgenda(path, reading, tables));
        }
    }

    private DrivenService lead(AgendaPath path, String release, OpenTables tables) throws Exception {
        leader.term++;
        leader.logged.clear();
        return new DrivenService(path.handlersOf(release), tables, leader);
    }

    private void start(AgendaPath path, OpenTables tables) throws Exception {
        List<String> failures = lead(path, "First", tables).batch(new Start());
        if (!failures.isEmpty()) {
            throw new IllegalStateException(failures.getFirst());
        }
    }

    private Object runAgenda(AgendaPath path, String release, OpenTables tables) throws Exception {
        received.set(null);
        lead(path, release, tables).pass(Duration.ofSeconds(2));
        return received.get();
    }

    private void checkRows(Subject subject) throws Exception {
        Table<String, Object> table = subject.table("First");
        if (subject.sample.is(Trait.UNWRAPPED)) {
            assertThatThrownBy(() -> new OpenTables(dir, Tables.onHeap(table))).hasMessageContaining("@JsonUnwrapped");
            return;
        }
        Object row = subject.create("Row", subject.value());
        try (OpenTables first = new OpenTables(dir, Tables.onHeap(table))) {
            first.lead();
            check(subject, "a row", () -> {
                first.run(tx -> tx.put(table, "k", row));
                return read(first, table);
            });
            if (!subject.sample.is(Trait.LOSSY)) {
                checkRelease(subject, first, subject.table("Renamed"));
                checkRelease(subject, first, subject.table("Primitive"));
                checkUnsearchedRow(subject, first, table, row);
            }
        }
    }

    private static void checkRelease(Subject subject, OpenTables first, Table<String, Object> table) throws Exception {
        OpenTables later = first.addMember(Tables.onHeap(table));
        assertThat(later.store.objection() != null)
                .as("%s", subject.sample)
                .isEqualTo(subject.sample.is(Trait.CHANGED));
        checkLaterRead(subject, later, table);
    }

    /** The later release has recorded its shape before the row exists, so only the read can notice it. */
    private static void checkUnsearchedRow(Subject subject, OpenTables first, Table<String, Object> table, Object row)
            throws Exception {
        Table<String, Object> primitive = subject.table("Primitive");
        first.run(tx -> tx.remove(table, "k"));
        OpenTables later = first.addMember(Tables.onHeap(primitive));
        later.lead();
        first.run(tx -> tx.put(table, "k", row));

        assertThat(later.store.objection()).isNull();
        checkLaterRead(subject, later, primitive);
    }

    private static void checkLaterRead(Subject subject, OpenTables later, Table<String, Object> table)
            throws Exception {
        if (subject.sample.is(Trait.CHANGED)) {
            assertThatThrownBy(() -> read(later, table), "%s", subject.sample).hasMessageContaining("limit");
        } else {
            check(subject, "a later release", () -> read(later, table));
        }
    }

    private static Object read(OpenTables member, Table<String, Object> table) throws Exception {
        return fieldOf(member.read(tx -> tx.get(table, "k").orElseThrow()));
    }

    private static void check(Subject subject, String path, Callable<Object> transfer) throws Exception {
        Object arrived;
        try {
            arrived = transfer.call();
        } catch (Exception e) {
            if (!subject.sample.is(Trait.LOSSY)) {
                throw new AssertionError("Cannot send " + subject.sample + " as " + path, e);
            }
            assertThat(e).as("%s as %s", subject.sample, path).hasMessageFindingMatch("would|read back|tricks");
            return;
        }
        assertThat(describe(arrived)).as("%s as %s", subject.sample, path).isEqualTo(describe(subject.value()));
    }

    /** Shows all of a value's content, without the names of its release and of its containers' classes. */
    private static Object describe(Object value) {
        return switch (value) {
            case null -> "null";
            case Optional<?> optional ->
                List.of("optional", describe(optional.stream().toList()));
            case Collection<?> elements ->
                elements.stream().map(RandomExactnessTest::describe).toList();
            case Map<?, ?> map -> List.of(describe(map.keySet()), describe(map.values()));
            case Pattern pattern -> List.of(pattern.pattern(), pattern.flags());
            case Enum<?> constant -> constant.name();
            case Object array
            when array.getClass().isArray() ->
                IntStream.range(0, Array.getLength(array))
                        .mapToObj(index -> Array.get(array, index))
                        .toList();
            default -> Types.isOfJdk(value.getClass()) ? value : describeFields(value);
        };
    }

    private static List<Object> describeFields(Object value) {
        List<Object> parts = new ArrayList<>(List.of(value.getClass().getSimpleName()));
        Property.readableOf(value.getClass()).forEach(field -> parts.add(describe(field.read(value))));
        return parts;
    }
}
