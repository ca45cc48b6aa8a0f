package dev.pando.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pando.Status.Failure;
import dev.pando.service.calls.CommandCodec;
import dev.pando.service.values.JsonType;
import dev.pando.service.values.RequestJson;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that a release never invents or drops a field's value when it reads a scheduled command, a message or a
 * request that an earlier release wrote with different fields.
 */
@SuppressWarnings("unchecked") // each release has its own class of the command
final class ChangedFieldsTest {
    record Start() implements Command<Void> {}

    interface Limit extends Command<Void> {}

    record OptionalLimit(Optional<Integer> limit) implements Limit {}

    record BoxedLimit(@Nullable Integer limit) implements Limit {}

    record PrimitiveLimit(int limit) implements Limit {}

    record RenamedLimit(Optional<Integer> most) implements Limit {}

    record OptionalLimits(List<OptionalLimit> all) implements Limit {}

    record PrimitiveLimits(List<PrimitiveLimit> all) implements Limit {}

    static final class BoxedBean implements Limit {
        @Nullable Integer limit;
    }

    static final class PrimitiveBean implements Limit {
        public int limit;
    }

    static final class Unwrapping implements Limit {
        @JsonUnwrapped
        Most most = new Most();
    }

    static final class Most {
        Optional<Integer> most = Optional.empty();
    }

    // Protocol levels. Only from level 7 is a logged command rejected if it lacks a primitive field.
    private static final int LENIENT_LEVEL = 6;
    private static final int STRICT_LEVEL = 7;

    private static final Tables TABLES = Tables.onHeap();

    private final TestLeader leader = new TestLeader();
    private final List<Object> received = new ArrayList<>();
    private OpenTables tables;

    @BeforeEach
    void open(@TempDir Path dir) throws IOException {
        tables = new OpenTables(dir, TABLES);
    }

    /** Returns a value of the first release, a class of the later one, and a part of the error. */
    static Stream<Arguments> changes() {
        OptionalLimit empty = new OptionalLimit(Optional.empty());
        return Stream.of(
                Arguments.of(empty, PrimitiveLimit.class, "PrimitiveLimit.limit has no value"),
                Arguments.of(empty, PrimitiveBean.class, "PrimitiveBean.limit has no value"),
                Arguments.of(new BoxedLimit(null), PrimitiveLimit.class, "PrimitiveLimit.limit has no value"),
                Arguments.of(new BoxedBean(), PrimitiveBean.class, "limit"),
                Arguments.of(
                        new OptionalLimits(List.of(new OptionalLimit(Optional.of(0)), empty)),
                        PrimitiveLimits.class,
                        "PrimitiveLimit.limit has no value"),
                Arguments.of(new PrimitiveLimit(5), RenamedLimit.class, "limit"));
    }

    static Stream<Arguments> changesOfCommands() {
        return Stream.concat(changes(), Stream.of(Arguments.of(new PrimitiveLimit(5), Unwrapping.class, "'limit'")));
    }

    private static Service serviceWith(Class<?> limit) {
        return Service.named("s").command("start", Start.class).command("limit", (Class<Limit>) limit);
    }

    private DrivenService leadWithTimer(Class<?> type, Limit scheduled) {
        return lead(serviceWith(type)
                .transactional(TABLES)
                .onVoidCommand(Start.class, (tx, start) -> tx.schedule("id", Instant.ofEpochSecond(1), scheduled))
                .onVoidCommand((Class<Limit>) type, (tx, limit) -> received.add(limit)));
    }

    private DrivenService leadWithOutbox(Class<?> type, Object sent, boolean isDown) {
        Outbox<Object> outbox = Outbox.of("limits", (Class<Object>) type);
        return lead(Service.named("s")
                .command("start", Start.class)
                .transactional(TABLES)
                .onVoidCommand(Start.class, (tx, start) -> tx.send(outbox, sent))
                .onOutbox(outbox, (id, message) -> {
                    if (isDown) {
                        throw new IOException("It is down.");
                    }
                    received.add(message);
                }));
    }

    private DrivenService lead(Handlers<Transaction, ReadTransaction> handlers) {
        leader.term++;
        leader.failures.clear();
        leader.logged.clear();
        return new DrivenService(handlers, tables, leader);
    }

    @ParameterizedTest
    @MethodSource("changesOfCommands")
    void scheduledCommandWaitsForAReleaseThatReadsIt(Limit first, Class<?> later, String reason) {
        leadWithTimer(first.getClass(), first).batch(new Start());

        leadWithTimer(later, first).pass(Duration.ofSeconds(5));

        assertThat(received).isEmpty();
        assertThat(leader.failures).isNotEmpty();
        assertThat(leader.logged.getFirst()).hasMessageContaining(reason);
        leadWithTimer(first.getClass(), first).pass(Duration.ofSeconds(5));
        assertThat(received).singleElement().usingRecursiveComparison().isEqualTo(first);
    }

    @ParameterizedTest
    @MethodSource("changes")
    void messageWaitsForAReleaseThatReadsIt(Limit first, Class<?> later, String reason) {
        leadWithOutbox(first.getClass(), first, /* isDown= */ true).batch(new Start());

        leadWithOutbox(later, first, /* isDown= */ false).pass(Duration.ofSeconds(5));

        assertThat(received).isEmpty();
        assertThat(leader.failures).containsExactly(Failure.Kind.OUTBOX);
        assertThat(leader.logged.getFirst()).hasMessageContaining(reason);
        leadWithOutbox(first.getClass(), first, /* isDown= */ false).pass(Duration.ofSeconds(5));
        assertThat(received).singleElement().usingRecursiveComparison().isEqualTo(first);
    }

    @ParameterizedTest
    @MethodSource("changesOfCommands")
    void requestOfAnEarlierClientIsRejectedAtEveryLevel(Limit first, Class<?> later, String reason) {
        byte[] request = new CommandCodec(serviceWith(first.getClass()).definition()).encode(first);
        CommandCodec codec = new CommandCodec(serviceWith(later).definition());

        assertThatThrownBy(() -> codec.checkNew(request, LENIENT_LEVEL)).hasMessageContaining(reason);
        assertThatThrownBy(() -> codec.decode(ByteBuffer.wrap(request), STRICT_LEVEL))
                .hasMessageContaining(reason);
    }

    @Test
    void commandThatWasLoggedAtLevelSixReplaysAsBefore() {
        byte[] logged = new CommandCodec(serviceWith(OptionalLimit.class).definition())
                .encode(new OptionalLimit(Optional.empty()));

        Command<?> replayed = new CommandCodec(serviceWith(PrimitiveLimit.class).definition())
                .decode(ByteBuffer.wrap(logged), LENIENT_LEVEL);

        assertThat(replayed).isEqualTo(new PrimitiveLimit(0));
    }

    record Omitting(
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) int limit) {}

    record Hiding(
            @JsonIgnoreProperties(value = "limit", allowSetters = true)
            PrimitiveLimit inner) {}

    static final class WriteOnly {
        public int shown;

        @JsonProperty(access = JsonProperty.Access.WRITE_ONLY)
        int limit;
    }

    static final class Computing {
        @JsonUnwrapped
        PrimitiveBean bean = new PrimitiveBean();

        @JsonProperty
        int doubled() {
            return 2 * bean.limit;
        }
    }

    static final class Private {
        public int shown;

        @SuppressWarnings("UnusedVariable") // only a mapper uses it
        private int hidden;
    }

    static Stream<Object> requestsThatOmitOrAddFields() {
        return Stream.of(
                new Omitting(0), new Hiding(new PrimitiveLimit(0)), new WriteOnly(), new Computing(), new Private());
    }

    @ParameterizedTest
    @MethodSource("requestsThatOmitOrAddFields")
    void releaseReadsWhatItWritesItself(Object request) {
        for (ObjectMapper mapper : List.of(JsonType.newMapper(), new ObjectMapper())) {
            RequestJson json = new RequestJson(request.getClass(), mapper);

            assertThat(json.decode(json.encode(request), STRICT_LEVEL))
                    .usingRecursiveComparison()
                    .isEqualTo(request);
        }
    }

    static final class WithDefault {
        int limit = 0;
    }

    @Test
    void addedFieldMayStateItsDefault() {
        RequestJson json = new RequestJson(WithDefault.class, JsonType.newMapper());

        assertThat(json.decode("{}".getBytes(UTF_8), STRICT_LEVEL)).hasFieldOrPropertyWithValue("limit", 0);
    }

    record Choice(String name) {}

    record Vote(Map<Choice, Integer> votes) implements Limit {}

    @Test
    void commandWhoseKeysWouldChangeIsNotScheduledWithAnyMapper() {
        Vote vote = new Vote(Map.of(new Choice("tea"), 1));
        DrivenService driven = lead(Service.named("s", new ObjectMapper())
                .command("start", Start.class)
                .command("vote", Vote.class)
                .transactional(TABLES)
                .onVoidCommand(Start.class, (tx, start) -> tx.schedule("id", Instant.EPOCH, vote))
                .onVoidCommand(Vote.class, (tx, it) -> received.add(it)));

        assertThat(driven.batch(new Start())).singleElement().asString().contains("keys would change");
    }
}
