package dev.pando.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import dev.pando.OutcomeUnknownException;
import dev.pando.internal.evolution.ResultDigester;
import dev.pando.internal.evolution.ResultFormat;
import dev.pando.service.Bank.Receipt;
import dev.pando.service.declarations.ServiceOutcome;
import dev.pando.service.tools.Reply;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a caller receives, and what members compare. */
final class OutcomesTest {
    @TempDir
    Path directory;

    sealed interface Status {}

    record Paid(Instant time, BigDecimal sum) implements Status {}

    record Open() implements Status {}

    record Page<T>(List<T> items) {}

    /** Checks the first result, and the stored one that a duplicate receives. */
    private <C extends Command<R>, R> void assertReturned(C command, R result) {
        @SuppressWarnings("unchecked") // the commands are records
        Class<C> type = (Class<C>) command.getClass();
        Service service = Service.named("s").command("c", type);
        try (Replica replica = new Replica(service.onHeap(Bank::new).onCommand(type, (bank, c) -> result), directory)) {
            ServiceClient client = replica.client(service).withKey("k");
            Object first = client.submit(command);
            Object duplicate = client.submit(command);
            assertThat(first).isEqualTo(result);
            assertThat(duplicate).isEqualTo(result);
        }
    }

    @Test
    void resultKeepsItsDeclaredType() {
        record Nothing() implements Command<Void> {}
        record Bytes() implements Command<byte[]> {}
        record Longs() implements Command<List<Long>> {}
        record Maybe() implements Command<Optional<Status>> {}
        record Sealed() implements Command<Status> {}
        record Pages() implements Command<Map<Long, Page<Status>>> {}
        Status paid = new Paid(Instant.EPOCH, new BigDecimal("1.50"));
        assertReturned(new Nothing(), null);
        assertReturned(new Bytes(), new byte[] {-1, 0});
        assertReturned(new Longs(), List.of(1L));
        assertReturned(new Maybe(), Optional.empty());
        assertReturned(new Maybe(), Optional.of(paid));
        assertReturned(new Sealed(), new Open());
        assertReturned(new Pages(), Map.of(1L, new Page<>(List.of(paid))));
    }

    record Counts() implements Command<Map<String, Long>> {}

    @Test
    void mapKeyMayBeLong() {
        assertReturned(new Counts(), Map.of("k".repeat(60_000), 1L));
    }

    @SuppressWarnings("serial")
    static final class Conflict extends RuntimeException {
        final Map<String, Status> orders = Map.of("\ud83d", new Paid(Instant.EPOCH, new BigDecimal("1.50")));
    }

    @Test
    void errorWhoseMapKeyIsHalfAnEmojiDoesNotHaltTheService() {
        Service service = Service.named("s").command("c", Counts.class).error("conflict", Conflict.class);
        Handlers<?, ?> handlers = service.onHeap(Bank::new).onCommand(Counts.class, (bank, counts) -> {
            throw new Conflict();
        });
        try (Replica replica = new Replica(handlers, directory)) {
            ServiceOutcome outcome = replica.machine.apply(Replica.Context.at(0, 0), new Counts());
            assertThat(outcome)
                    .isEqualTo(new ServiceOutcome.Failure("conflict", Map.of("orders", new Conflict().orders), null));
            assertThat(checksum(service, outcome)).isNotZero();
        }
    }

    @SuppressWarnings("serial")
    static class Missing extends RuntimeException {
        final List<String> items;

        Missing(List<String> items) {
            super("Sold out.", new IllegalStateException());
            this.items = items;
        }
    }

    @Test
    @SuppressWarnings("serial")
    void subclassArrivesAsItsDeclaredErrorWithoutTheCause() {
        Service service = Service.named("s").command("c", Counts.class).error("missing", Missing.class);
        Handlers<?, ?> handlers = service.onHeap(Bank::new).onCommand(Counts.class, (bank, counts) -> {
            throw new Missing(List.of("tea")) {};
        });
        try (Replica replica = new Replica(handlers, directory)) {
            assertThatThrownBy(() -> replica.client(service).submit(new Counts()))
                    .isExactlyInstanceOf(Missing.class)
                    .hasMessage("Sold out.")
                    .hasNoCause()
                    .hasFieldOrPropertyWithValue("items", List.of("tea"));
        }
    }

    private static ServiceOutcome decode(String json) {
        return Bank.SERVICE
                .definition()
                .type()
                .results()
                .decode(json.replace('\'', '"').getBytes(UTF_8));
    }

    @Test
    void fieldsOfANewerReleaseAreIgnored() {
        assertThat(decode("{'type':'deposit','value':{'new':[1],'balance':5}}")).isEqualTo(receipt(5));
        assertThat(decode("{'type':'overdrawn','value':{'new':[1],'missing':5}}"))
                .isEqualTo(overdrawn(5, null));
    }

    private static ServiceOutcome receipt(long balance) {
        return new ServiceOutcome.Result("deposit", new Receipt(balance), null);
    }

    private static ServiceOutcome overdrawn(long missing, String message) {
        return new ServiceOutcome.Failure("overdrawn", Map.of("missing", missing), message);
    }

    private static long checksum(ServiceOutcome outcome) {
        return checksum(Bank.SERVICE, outcome);
    }

    private static long checksum(Service service, ServiceOutcome outcome) {
        ResultFormat<ServiceOutcome> format =
                new ResultFormat<>(service.definition().type());
        return new ResultDigester(format).add(1, format.encode(outcome));
    }

    @Test
    void membersCompareResultsAndErrorFieldsButNotMessagesOrDuplicates() {
        assertThat(checksum(receipt(1))).isNotEqualTo(checksum(receipt(2)));
        assertThat(checksum(overdrawn(1, "No.")))
                .isEqualTo(checksum(overdrawn(1, "Nein.")))
                .isNotEqualTo(checksum(overdrawn(2, "No.")));
        assertThat(checksum(new ServiceOutcome.Stored("{}"))).isEqualTo(checksum(new ServiceOutcome.Stored(null)));
    }

    @SuppressWarnings("serial")
    static final class UnknownRest extends RuntimeException {
        final Optional<Long> missing = Optional.empty();
    }

    @Test
    void emptyFieldOfAnotherReleasesErrorIsNotZero() {
        Service other = Service.named("s").error("overdrawn", UnknownRest.class);
        byte[] json = other.definition()
                .type()
                .results()
                .encode(other.definition()
                        .declarations()
                        .failureOf(new UnknownRest())
                        .orElseThrow());

        assertThatThrownBy(() -> Bank.SERVICE.definition().type().results().decode(json))
                .hasMessageContaining("null");
    }

    static final class ChoiceParser extends KeyDeserializer {
        @Override
        public Choice deserializeKey(String text, DeserializationContext context) {
            return new Choice(text.substring("Choice[name=".length(), text.length() - 1));
        }
    }

    @JsonDeserialize(keyUsing = ChoiceParser.class)
    record Choice(String name) {}

    @Test
    void recordMayBeAMapKeyIfTheApplicationParsesItsText() {
        record Votes() implements Command<Map<Choice, Integer>> {}
        assertReturned(new Votes(), Map.of(new Choice("tea"), 1));
    }

    static class Pet {
        int age = 1;
    }

    static final class Dog extends Pet {
        int tricks = 2;
    }

    @SuppressWarnings("serial")
    static final class Lost extends RuntimeException {
        final Pet pet;

        Lost(String message, Pet pet) {
            super(message);
            this.pet = pet;
        }
    }

    record Fetch(boolean isError) implements Command<Pet> {}

    private static final Service PETS =
            Service.named("s").command("fetch", Fetch.class).error("lost", Lost.class);

    private Replica fetching(Pet pet, String message) {
        return new Replica(
                PETS.onHeap(Bank::new).onCommand(Fetch.class, (bank, fetch) -> {
                    if (fetch.isError) {
                        throw new Lost(message, pet);
                    }
                    return pet;
                }),
                directory);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void replayedOutcomeThatWouldChangeFailsEachCallerAndKeepsItsChecksum(boolean isError) {
        try (Replica replica = fetching(new Dog(), "Gone.")) {
            ServiceClient client = replica.client(PETS).withKey("k");
            ServiceOutcome outcome = replica.machine.apply(Replica.Context.at(0, 0), new Fetch(isError));
            byte[] json = PETS.definition().type().results().encode(outcome);
            List<ThrowingCallable> firstAndDuplicateAndHttp = List.of(
                    () -> client.submit(new Fetch(isError)),
                    () -> client.submit(new Fetch(isError)),
                    () -> Reply.of("fetch", json));

            for (ThrowingCallable call : firstAndDuplicateAndHttp) {
                assertThatThrownBy(call)
                        .isInstanceOf(OutcomeUnknownException.class)
                        .hasMessageContainingAll("was applied", "Dog");
            }
            ServiceOutcome unchecked = isError
                    ? new ServiceOutcome.Failure("lost", Map.of("pet", new Pet()), "Gone.")
                    : new ServiceOutcome.Result("fetch", new Dog(), null);
            assertThat(checksum(PETS, outcome)).isEqualTo(checksum(PETS, unchecked));
        }
    }

    @Test
    void errorWhoseMessageLooksLikeAWarningStillArrives() {
        try (Replica replica = fetching(new Pet(), "@inexact pet")) {
            assertThatThrownBy(() -> replica.client(PETS).submit(new Fetch(true)))
                    .isInstanceOf(Lost.class);
        }
    }
}
