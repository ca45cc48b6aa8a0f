package dev.pando;

import static dev.pando.Consistency.LINEARIZABLE;
import static dev.pando.Consistency.LOCAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Queries through a client and through a member, over real threads and sockets. */
@Tag("real-clock")
@Tag("slow")
final class QueriesOfClientTest {
    private static final int MAX_ENTRY_BYTES = 5 << 20;
    private static final int MAX_QUERY_BYTES = MAX_ENTRY_BYTES + (4 << 20);

    private static final MachineType<String, String> TYPE = new MachineType<>(
            "notes", new Fragile("none", "undecodable query"), new Fragile("unencodable result", "none"), "notebook");

    private static final Map<String, Supplier<Throwable>> FAILURES = Map.ofEntries(
            Map.entry("rejected", () -> new CommandRejectedException("é".repeat(5_000))),
            Map.entry("argument", () -> new IllegalArgumentException("no such key")),
            Map.entry("no message", NoSuchElementException::new),
            Map.entry("closed", () -> new ClosedException("another resource")),
            Map.entry("halted", () -> new MachineHaltedException("another cluster", 7)),
            Map.entry("memory", () -> new OutOfMemoryError("too much")),
            Map.entry("checked", () -> new IOException("no file")),
            Map.entry("cancelled", () -> new CancellationException("a task")),
            Map.entry("own", () -> new OwnException("overdrawn")));

    private final RaftOptions options =
            TestOptions.realClock().ephemeral().maxEntryBytes(MAX_ENTRY_BYTES).machine(TYPE, Notes::new);
    private final Member member = options.start("127.0.0.1:0");
    private final PandoClient client = connect(member);
    private final Machine<String, String> remote = client.machine(TYPE);

    private static final class OwnException extends IllegalStateException {
        private static final long serialVersionUID = 1L;

        OwnException(String message) {
            super(message);
        }
    }

    /** A string codec that throws an error when it encodes one value or decodes another. */
    private record Fragile(String unencodable, String undecodable) implements Codec<String> {
        @Override
        public byte[] encode(String value) {
            return Codec.strings().encode(unless(unencodable, value));
        }

        @Override
        public String decode(byte[] bytes) {
            return unless(undecodable, Codec.strings().decode(bytes));
        }

        private static String unless(String bad, String value) {
            if (value.equals(bad)) {
                throw new StackOverflowError();
            }
            return value;
        }
    }

    /** Keeps the last command. A query names a failure or a special result, or is returned as it is. */
    private static final class Notes implements StateMachine<String, String> {
        private String note = "";

        @Override
        public String apply(CommandContext context, String command) {
            if (command.equals("halt")) {
                throw new IllegalStateException("It is broken.");
            }
            note = command;
            return String.valueOf(context.index());
        }

        @Override
        public String query(String query) {
            if (FAILURES.containsKey(query)) {
                Notes.<RuntimeException>raise(FAILURES.get(query).get());
            }
            return switch (query) {
                case "null" -> null;
                case "note" -> note;
                case "recursion" -> query(query) + note;
                case "too much" -> "x".repeat(MAX_QUERY_BYTES + 1);
                default -> query;
            };
        }

        @SuppressWarnings("unchecked") // throws a checked exception undeclared, as Kotlin code may
        private static <T extends Throwable> void raise(Throwable failure) throws T {
            throw (T) failure;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            out.write(Codec.strings().encode(note));
        }

        @Override
        public void restore(InputStream in) throws IOException {
            note = Codec.strings().decode(in.readAllBytes());
        }
    }

    private static PandoClient connect(Member member) {
        return PandoClient.connect(List.of(member.self().address()));
    }

    @AfterEach
    void close() {
        client.close();
        member.close();
    }

    /** Asserts that blocking and asynchronous reads fail alike. */
    private static void assertFails(Machine<String, String> machine, String query, Class<?> type, String message) {
        Throwable blocking = catchThrowable(() -> machine.read(query));
        Throwable async = catchThrowable(machine.readAsync(query, LOCAL)::join).getCause();
        assertThat(List.of(blocking, async)).allSatisfy(failure -> {
            assertThat(failure).isExactlyInstanceOf(type);
            assertThat(failure.getMessage()).isEqualTo(message);
        });
    }

    private void assertFailsAlone(Machine<String, String> machine, String query, Class<?> type, String message) {
        assertFails(machine, query, type, message);
        assertThat(remote.read("next")).isEqualTo("next");
    }

    @Test
    void aClientGetsTheSameExceptionAsAMembersCaller() {
        for (Machine<String, String> machine : List.of(member.machine(TYPE), remote)) {
            for (String query : List.of("rejected", "argument", "no message", "closed", "halted")) {
                Throwable thrown = FAILURES.get(query).get();
                assertFailsAlone(machine, query, thrown.getClass(), thrown.getMessage());
            }
            assertThatThrownBy(() -> machine.read("halted"))
                    .isInstanceOfSatisfying(
                            MachineHaltedException.class,
                            halted -> assertThat(halted.index()).isEqualTo(7));
        }
    }

    @Test
    void anErrorFailsOnlyItsQuery() {
        Map<String, String> expected = Map.of(
                "recursion", "java.lang.StackOverflowError.",
                "memory", "java.lang.OutOfMemoryError: too much.",
                "checked", "java.io.IOException: no file.",
                "cancelled", "java.util.concurrent.CancellationException: a task.");
        for (Machine<String, String> machine : List.of(member.machine(TYPE), remote)) {
            expected.forEach((query, thrown) -> assertFailsAlone(
                    machine, query, QueryFailedException.class, "A query of state machine notes threw " + thrown));
        }
    }

    @Test
    void anApplicationsOwnExceptionIsNamedToAClient() {
        assertFailsAlone(member.machine(TYPE), "own", OwnException.class, "overdrawn");
        assertFailsAlone(
                remote,
                "own",
                QueryFailedException.class,
                "A query of state machine notes threw " + OwnException.class.getName() + ": overdrawn.");
    }

    @Test
    void nullAndEmptyResultsArriveAsTheyAre() {
        for (Machine<String, String> machine : List.of(member.machine(TYPE), remote)) {
            assertThat(machine.read("null")).isNull();
            assertThat(machine.readAsync("null", LINEARIZABLE).join()).isNull();
            assertThat(machine.read("")).isEmpty();
        }
    }

    @Test
    void aNullArgumentFailsAtOnce() {
        for (Machine<String, String> machine : List.of(member.machine(TYPE), remote)) {
            assertThatThrownBy(() -> machine.read(null)).hasMessage("The query must not be null.");
            assertThatThrownBy(() -> machine.readAsync(null, LOCAL)).hasMessage("The query must not be null.");
            assertThatThrownBy(() -> machine.read("key", (Consistency) null))
                    .hasMessage("The consistency must not be null.");
            assertThatThrownBy(() -> machine.readAsync("key", null)).hasMessage("The consistency must not be null.");
            assertThat(machine.read("next")).isEqualTo("next");
        }
    }

    @Test
    void anErrorInACodecFailsOnlyItsQuery() {
        Machine<String, String> fragile =
                client.machine(new MachineType<>("notes", new Fragile("out", "none"), new Fragile("none", "in")));
        String threw = " threw java.lang.StackOverflowError.";
        Map.of(
                        "out",
                        "Encoding a query of state machine notes" + threw,
                        "undecodable query",
                        "Decoding a query of state machine notes on the member" + threw
                                + " Use the same codecs in the client and the members.",
                        "unencodable result",
                        "Encoding the result of a query of state machine notes on the member" + threw
                                + " Check that result, and the members' result codec.",
                        "in",
                        "Decoding the result of a query of state machine notes" + threw)
                .forEach((query, message) -> assertFailsAlone(fragile, query, QueryFailedException.class, message));
    }

    @Test
    void aResultOfAnotherTypeFailsOnlyItsQuery() {
        Machine<String, Long> wrong = client.machine(new MachineType<>("notes", Codec.strings(), Codec.longs()));
        assertThatThrownBy(() -> wrong.read("key"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("Expected 8 bytes for a long, but got 3.");
        assertThat(remote.read("next")).isEqualTo("next");
    }

    @Test
    void aQueryForAnotherKindIsRejected() {
        assertFailsAlone(
                client.machine(new MachineType<>("notes", Codec.strings(), Codec.strings(), "ledger")),
                "key",
                NotDoneException.class,
                "The member rejected the read of state machine notes: The call is for state machine 'notes' of kind"
                        + " 'ledger', but this member has 'notes' of kind 'notebook'. Use the type that the members"
                        + " registered, or another name. Registered state machines: notes (notebook).");
    }

    @Test
    void aQueryForAnotherNameWithTheSameIdIsRejected() {
        MachineType<String, String> twin = IntStream.range(0, 10_000_000)
                .mapToObj(i -> new MachineType<>("n" + i, Codec.strings(), Codec.strings()))
                .filter(type -> type.id() == TYPE.id())
                .findFirst()
                .orElseThrow();
        assertFailsAlone(
                client.machine(twin),
                "key",
                NotDoneException.class,
                ("The member rejected the read of state machine %s: This member has no state machine '%1$s' without a"
                                + " kind; its id belongs to 'notes' of kind 'notebook'. Correct the name. Registered"
                                + " state machines: notes (notebook).")
                        .formatted(twin.name()));
    }

    @Test
    void theLargestValueThatCanBeWrittenCanBeRead() {
        String largest = "ab".repeat(MAX_ENTRY_BYTES / 2);
        remote.submit(largest);
        assertThat(remote.read("note").equals(largest)).isTrue();
    }

    @Test
    void moreResultsThanTheSendQueueHoldsAllArrive() {
        String note = "ab".repeat(1 << 19);
        remote.submit(note);
        List<CompletableFuture<Boolean>> results = IntStream.range(0, 100)
                .mapToObj(i -> remote.readAsync("note", LOCAL).thenApply(note::equals))
                .toList();
        assertThat(results).allMatch(CompletableFuture::join);
    }

    @Test
    void queriesAndResultsHaveOneSizeLimit() {
        String largest = "x".repeat(MAX_QUERY_BYTES);
        assertThat(remote.read(largest).equals(largest)).isTrue();
        assertFailsAlone(
                remote,
                largest + "x",
                EntryTooLargeException.class,
                "The query of state machine notes is 9437185 bytes, which exceeds the limit of 9437184 bytes"
                        + " (maxEntryBytes plus 4 MiB). It was not sent. Use a smaller query.");
        assertFailsAlone(
                remote,
                "too much",
                NotDoneException.class,
                "The member rejected the read of state machine notes: The query result is 9437185 bytes, which exceeds"
                        + " the limit of 9437184 bytes for a response. Query less data at a time.");
    }

    @Test
    void aHaltReachesAClientWithItsIndex() {
        Machine<String, String> local = member.machine(TYPE);
        assertThatThrownBy(() -> local.submit("halt")).isInstanceOf(MachineHaltedException.class);
        MachineHaltedException expected = (MachineHaltedException) catchThrowable(() -> local.read("key"));
        assertThatThrownBy(() -> remote.read("key"))
                .hasMessage(expected.getMessage())
                .isInstanceOfSatisfying(
                        MachineHaltedException.class,
                        halted -> assertThat(halted.index()).isEqualTo(expected.index()));
    }
}
