package dev.pando.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import dev.pando.Member;
import dev.pando.OutcomeUnknownException;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.service.values.JsonType;
import dev.pando.service.values.RequestJson;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Commands and results mean the same with any mapper. Below protocol level 5, commands mean what they did in 0.5. */
@Tag("extended")
final class MappersTest {
    private static final List<String> NAMES = List.of("c", "a", "b");

    static Stream<ObjectMapper> mappers() {
        return Stream.of(
                JsonType.newMapper(),
                new ObjectMapper(),
                new ObjectMapper().enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS));
    }

    record NoState() {}

    /** Submits a command with a key, to a service that has only that command. */
    private static <C extends Command<R>, R> R call(
            ObjectMapper mapper, Class<C> type, C command, Function<C, R> handler) {
        Service service = Service.named("s", mapper).command("c", type).error("outbid", Outbid.class);
        Handlers<?, ?> handlers =
                service.onHeap(NoState::new).onCommand(type, (state, received) -> handler.apply(received));
        try (Replica replica = new Replica(handlers, Path.of(""))) {
            return replica.client(service).withKey("k").submit(command);
        }
    }

    record Book(Set<String> set, HashSet<String> hashSet, Map<String, Integer> map, HashMap<String, Integer> hashMap)
            implements Command<Book> {
        static Book ofNames() {
            HashMap<String, Integer> map = new LinkedHashMap<>();
            NAMES.forEach(name -> map.put(name, 0));
            return new Book(map.keySet(), new LinkedHashSet<>(NAMES), map, map);
        }
    }

    @ParameterizedTest
    @MethodSource("mappers")
    void setsAndMapsKeepTheirOrder(ObjectMapper mapper) {
        assertThat(call(mapper, Book.class, Book.ofNames(), book -> book))
                .hasToString(Book.ofNames().toString());
    }

    record Mean(int sum, int count) implements Command<Mean> {
        public int getMean() {
            return sum / count;
        }

        public List<Integer> getBoth() {
            return List.of(sum, count);
        }
    }

    record Reset() implements Command<Reset> {
        public boolean isUrgent() {
            return true;
        }
    }

    @ParameterizedTest
    @MethodSource("mappers")
    void computedPropertiesAreNotEncoded(ObjectMapper mapper) {
        assertThat(call(mapper, Mean.class, new Mean(1, 0), mean -> mean)).isEqualTo(new Mean(1, 0));
        assertThat(call(mapper, Reset.class, new Reset(), reset -> reset)).isEqualTo(new Reset());
    }

    static final class Pay implements Command<Pay> {
        public String card = "a";
        private long cents;
        private String secret;

        long cents() {
            return cents;
        }

        @JsonIgnore
        public String getSecret() {
            return secret;
        }
    }

    @ParameterizedTest
    @MethodSource("mappers")
    void fieldWithAnAccessorIsEncodedAndAnIgnoredOneIsNot(ObjectMapper mapper) {
        Pay pay = new Pay();
        pay.cents = 5;
        pay.secret = "s";
        Pay returned = call(mapper, Pay.class, pay, received -> received);
        assertThat(returned.cents()).isEqualTo(5);
        assertThat(returned.secret).isNull();
    }

    static final class Bean {
        private String storedName = "a";

        public String getName() {
            return storedName;
        }

        public void setName(String name) {
            storedName = name;
        }
    }

    static final class User {
        public String name = "a";
        private String password = "";

        public void setPassword(String password) {
            this.password = password;
        }

        boolean accepts(String attempt) {
            return password.equals(attempt);
        }
    }

    record Untyped(Map<String, Object> values) implements Command<User> {}

    @Test
    void ownMapperStillHidesPrivateFieldsAndWritesTheGettersOfUntypedValues() {
        User user = call(new ObjectMapper(), Untyped.class, new Untyped(Map.of("a", new Mean(4, 2))), untyped -> {
            User created = new User();
            created.name = untyped.values().toString();
            created.setPassword("secret");
            return created;
        });
        assertThat(user.name).contains("mean=2");
        assertThat(user.accepts("secret")).isFalse();
    }

    @JsonIgnoreProperties("twice")
    record Ignoring(int number) {
        public int getTwice() {
            return 2 * number;
        }
    }

    @Test
    void requestThatTheMapperCarriesWholeKeepsItsJson() throws IOException {
        ObjectMapper mapper = new ObjectMapper();
        for (Object request : List.of(new Bean(), new Pay(), new Ignoring(1))) {
            assertThat(new RequestJson(request.getClass(), mapper).encode(request))
                    .asString(UTF_8)
                    .isEqualTo(mapper.writeValueAsString(request));
        }
    }

    @JsonIgnoreProperties(ignoreUnknown = true)
    record Computing(int number) {
        public int getTwice() {
            return 2 * number;
        }
    }

    @Test
    void computedPropertyThatMembersIgnoredStaysInTheFingerprint() {
        record Stored(int number, int twice) {}
        Computing request = new Computing(1);
        assertThat(new RequestJson(Computing.class, new ObjectMapper()).fingerprint(request))
                .isEqualTo(new RequestJson(Stored.class, new ObjectMapper())
                        .fingerprint(new Stored(1, request.getTwice())));
    }

    record Rank(SortedSet<String> names) implements Command<SortedMap<String, Integer>> {}

    @SuppressWarnings("serial")
    static final class Outbid extends RuntimeException {
        final SortedSet<String> by = new TreeSet<>(NAMES).descendingSet();
    }

    @ParameterizedTest
    @MethodSource("mappers")
    void sortedCollectionFailsItsCallOnlyIfItWouldLoseItsOrder(ObjectMapper mapper) {
        TreeSet<String> names = new TreeSet<>(NAMES);
        TreeMap<String, Integer> scores = new TreeMap<>(Map.of("a", 1, "b", 2));
        assertThat(call(mapper, Rank.class, new Rank(names), rank -> scores)).containsExactlyEntriesOf(scores);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> call(mapper, Rank.class, new Rank(names.descendingSet()), rank -> scores))
                .withMessageContainingAll("a List or a Set", "names");
        assertThatThrownBy(() -> call(mapper, Rank.class, new Rank(names), rank -> scores.descendingMap()))
                .hasMessageContaining("a Map or a List");
    }

    record Choice(String name) {}

    record Tally() implements Command<List<Map<Choice, Integer>>> {}

    @ParameterizedTest
    @MethodSource("mappers")
    void commandWhoseResultHasRecordsAsKeysFailsBeforeItsHandlerRuns(ObjectMapper mapper) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> call(mapper, Tally.class, new Tally(), tally -> {
                    throw new AssertionError("The handler has run.");
                }))
                .withMessageContainingAll("Choice", "@JsonValue");
    }

    static final class Noted {
        Optional<String> note;
    }

    @Test
    void missingOptionalOfAClassInTheLogIsEmptyOnlyFromLevelSeven() {
        RequestJson request = new RequestJson(Noted.class, JsonType.newMapper());
        byte[] json = "{}".getBytes(UTF_8);

        assertThat(((Noted) request.decode(json, 6)).note).isNull();
        assertThat(((Noted) request.decode(json, 7)).note).isEmpty();
    }

    record Total(int sum, int added) {}

    @Test
    void resultOfAnotherReleaseMayLackAPrimitiveButNotHaveNullForIt() {
        ObjectMapper mapper = JsonType.newMapper();
        JsonType result = JsonType.ofResult(mapper.constructType(Total.class), mapper);

        assertThat(result.decode("{\"sum\":1}".getBytes(UTF_8))).isEqualTo(new Total(1, 0));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> result.decode("{\"sum\":null}".getBytes(UTF_8)))
                .withMessageContaining("sum");
    }

    @Test
    void sortedCollectionInTheLogAlwaysDecodes() {
        byte[] json = "{\"names\":[\"c\",\"b\",\"a\"]}".getBytes(UTF_8);
        assertThat(new RequestJson(Rank.class, new ObjectMapper()).decode(json, 6))
                .isEqualTo(new Rank(new TreeSet<>(NAMES)));
    }

    @Test
    @Tag("real-clock")
    void memberOutlivesResultsThatLoseTheirOrder() {
        Service service = Service.named("s", new ObjectMapper())
                .command("book", Book.class)
                .command("rank", Rank.class)
                .error("outbid", Outbid.class);
        RaftOptions options = service.onHeap(NoState::new)
                .onCommand(Book.class, (state, book) -> book)
                .onCommand(Rank.class, (state, rank) -> {
                    if (rank.names().isEmpty()) {
                        throw new Outbid();
                    }
                    return new TreeMap<>(Map.of("a", 1, "b", 2)).descendingMap();
                })
                .register(Raft.options().ephemeral());
        try (Member member = options.start(":0")) {
            ServiceClient client = service.of(member);
            for (Rank rank : List.of(new Rank(new TreeSet<>()), new Rank(new TreeSet<>(NAMES)))) {
                assertThatThrownBy(() -> client.submit(rank))
                        .isInstanceOf(OutcomeUnknownException.class)
                        .hasMessageContainingAll("was applied", "lose its order");
            }
            assertThat(String.join("", client.submit(Book.ofNames()).set())).isEqualTo("cab");
        }
    }
}
