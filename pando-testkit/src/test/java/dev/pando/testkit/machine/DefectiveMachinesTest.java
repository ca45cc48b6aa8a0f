package dev.pando.testkit.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.CommandRejectedException;
import dev.pando.MachineType;
import dev.pando.testkit.MachineSimulation;
import dev.pando.testkit.Violation;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each defect is reported under its own name, at the first command that shows it. */
@Tag("slow")
final class DefectiveMachinesTest {
    private static final String FIRST = "The first difference is at ";

    private static Violation failure(MachineSimulation<?, ?> simulation, String what) {
        Violation violation = catchThrowableOfType(Violation.class, simulation::run);
        assertThat(violation).isNotNull().hasMessageStartingWith(what + ": ");
        assertThat(violation.what()).isEqualTo(what);
        return violation;
    }

    private static Violation failure(Supplier<? extends Ledger> factory, String what) {
        return failure(Ledger.simulation(factory), what);
    }

    /** Remembers the lowest index at which any instance ran into its defect. */
    private long firstIndex = Long.MAX_VALUE;

    private String firstCommand = "";

    private void note(CommandContext context, String command) {
        if (context.index() < firstIndex) {
            firstIndex = context.index();
            firstCommand = command;
        }
    }

    private String first() {
        return FIRST + "command \"" + firstCommand + "\" at index " + firstIndex + ".\n";
    }

    /** Stores the clock on a deposit of 7, and never returns it. */
    private Ledger stamping(LongSupplier clock) {
        return new Ledger.WithNumber() {
            @Override
            public String apply(CommandContext context, String command) {
                if (command.endsWith(" 7")) {
                    note(context, command);
                    number = clock.getAsLong();
                }
                return super.apply(context, command);
            }
        };
    }

    @Test
    void wallClockInAResult() {
        Violation violation = failure(
                () -> new Ledger() {
                    @Override
                    public String apply(CommandContext context, String command) {
                        if (!command.endsWith(" 7")) {
                            return super.apply(context, command);
                        }
                        note(context, command);
                        return Instant.now().toString();
                    }
                },
                "Divergence");
        assertThat(violation.detail())
                .contains(first())
                .containsPattern("The result is \"\\S+Z\" on one instance, but \"\\S+Z\" on another\\.");
    }

    @Test
    void wallClockInTheStateOnly() {
        assertThat(failure(() -> stamping(System::currentTimeMillis), "Divergence")
                        .detail())
                .contains(first())
                .containsPattern("Field 'number' is \\d{13} on one instance, but \\d{13} on another\\.");
    }

    /** Has a constant like a real application's, whose codec changes internally as it is used. */
    private static final class WithCachingCodec extends Ledger.WithNumber {
        private static final CachingCodec CODEC = new CachingCodec();

        @Override
        public String apply(CommandContext context, String command) {
            number = System.currentTimeMillis();
            return super.apply(context, CODEC.decode(CODEC.encode(command)));
        }
    }

    private static final class CachingCodec implements Codec<String> {
        private String last = "";

        @Override
        public byte[] encode(String value) {
            last = value;
            return Codec.strings().encode(last);
        }

        @Override
        public String decode(byte[] bytes) {
            return Codec.strings().decode(bytes);
        }
    }

    @Test
    void aStaticCodecIsNotBlamedForAWallClock() {
        assertThat(failure(WithCachingCodec::new, "Divergence").detail())
                .contains("Field 'number'")
                .doesNotContain("CODEC");
    }

    @Test
    void wallClockInWholeSeconds() {
        assertThat(failure(() -> stamping(() -> Instant.now().getEpochSecond()), "Divergence")
                        .detail())
                .contains(first());
    }

    @Test
    void wallClockInARejection() {
        Violation violation = failure(
                () -> new Ledger() {
                    @Override
                    public String apply(CommandContext context, String command) {
                        note(context, command);
                        throw new CommandRejectedException("Closed at " + System.currentTimeMillis());
                    }
                },
                "Divergence");
        assertThat(violation.detail()).contains(first() + "The result is a rejection (Closed at ");
    }

    @Test
    void firstDifferenceIsExactAlthoughLargeSnapshotsAreRarelyCompared() {
        Violation violation = failure(
                () -> new Ledger.WithNumber() {
                    @Override
                    public String apply(CommandContext context, String command) {
                        balances.put("x".repeat(20_000), 0L);
                        if (context.index() > 100) {
                            note(context, command);
                            number = System.currentTimeMillis();
                        }
                        return "ok";
                    }
                },
                "Divergence");
        assertThat(violation.detail()).contains(first());
    }

    @Test
    void differenceBetweenMembersThatNoReplayRepeats() {
        AtomicInteger calls = new AtomicInteger();
        Violation violation = failure(
                () -> new Ledger() {
                    @Override
                    public String apply(CommandContext context, String command) {
                        if (calls.getAndIncrement() > 0) {
                            return "usual";
                        }
                        note(context, command);
                        return "rare";
                    }
                },
                "Divergence");
        assertThat(violation.detail()).contains(first() + "The result is \"rare\" on member ", "\"usual\" on member ");
    }

    /** Has no hashCode. */
    private static final class Teller {
        final String name;

        Teller(String name) {
            this.name = name;
        }
    }

    @Test
    void orderOfTwoIdentityHashedKeys() {
        Violation violation = failure(
                () -> new Ledger() {
                    private final Set<Teller> tellers = new HashSet<>(Set.of(new Teller("x"), new Teller("y")));

                    @Override
                    public String apply(CommandContext context, String command) {
                        note(context, command);
                        return tellers.iterator().next().name;
                    }
                },
                "Divergence");
        assertThat(violation.detail()).contains(first()).contains("\"x\"", "\"y\"");
    }

    @Test
    void orderOfAHashMapWhoseCapacityDiffersAfterARestore() {
        Violation violation = failure(
                () -> new Ledger() {
                    @Override
                    public String apply(CommandContext context, String command) {
                        super.apply(context, command);
                        if (balances.size() > 12) { // the table has just grown, and never shrinks
                            balances.keySet().removeIf(account -> account.length() == 2);
                        }
                        return String.join(",", balances.keySet());
                    }
                },
                "Divergence");
        assertThat(violation.detail())
                .contains("on one restored from snapshots")
                .contains("The snapshot is complete, but field 'balances' iterates in another order after a restore.");
    }

    /** Counts its commands, but not in its snapshot. */
    private static class Counting extends Ledger {
        long count;

        @Override
        public String apply(CommandContext context, String command) {
            count++;
            return "ok";
        }
    }

    @Test
    void missingFieldIsReportedWithTheSeedThatRepeatsIt() {
        MachineSimulation<String, String> simulation = MachineSimulation.of(
                Ledger.TYPE,
                () -> new Counting() {
                    @Override
                    public String apply(CommandContext context, String command) {
                        return super.apply(context, command) + count;
                    }
                },
                Ledger::command);
        Violation violation = failure(simulation, "IncompleteSnapshot");
        assertThat(violation.detail().replaceAll("index \\d+", "index N").replaceAll("a\\d+ -?\\d", "C"))
                .isEqualTo("""
                        State machine 'ledger' failed with seed 1.
                        The first difference is at command "C" at index N.
                        The result is "ok2" on an instance that was never restored, but "ok1" on one restored from snapshots.
                        The snapshot after index N loses state. Field 'count' is 1 before, but 0 after the restore.
                        Write the whole state in snapshot() or view(), and read all of it in restore(). \
                        In a service, keep no state in static or transient fields.
                        To run this seed again, call .seed(1L) before .run().""");
        assertThat(failure(simulation.seed(1L), "IncompleteSnapshot")).hasMessage(violation.getMessage());
    }

    @Test
    void missingFieldThatShowsOnlyInMuchLaterResults() {
        Violation violation = failure(
                () -> new Counting() {
                    @Override
                    public String apply(CommandContext context, String command) {
                        if (count == 99) {
                            note(context, command);
                        }
                        return super.apply(context, command) + (count < 100 ? "" : ", with a fee");
                    }
                },
                "IncompleteSnapshot");
        assertThat(violation.detail()).contains(first() + "The result is \"ok, with a fee\" on an instance that");
    }

    @Test
    void missingFieldThatOnlyQueriesRead() {
        MachineSimulation<String, String> simulation = Ledger.simulation(() -> new Counting() {
            @Override
            public String apply(CommandContext context, String command) {
                note(context, command);
                return super.apply(context, command);
            }

            @Override
            public String query(String any) {
                return Long.toString(count);
            }
        });
        String both = "is \"1\" on an instance that was never restored, but \"0\" on one restored from snapshots.";
        assertThat(failure(simulation, "IncompleteSnapshot").detail()).contains(first(), both);
        assertThat(failure(simulation.queries(Ledger::account), "IncompleteSnapshot")
                        .detail())
                .contains(first(), both);
    }

    @Test
    void fieldThatTheSnapshotHoldsAndTheRestoreIgnores() {
        Violation violation = failure(
                () -> new Counting() {
                    @Override
                    public void snapshot(OutputStream out) throws IOException {
                        super.snapshot(out);
                        new DataOutputStream(out).writeLong(count);
                    }
                },
                "IncompleteSnapshot");
        assertThat(violation.detail())
                .contains(
                        "Restoring the snapshot changes the state. Field 'count' is 1 before, but 0 after the restore.");
    }

    /** Sets a timer after a command, which calls {@link #ring}. */
    private static class Timed extends Ledger.WithNumber {
        @Override
        public String apply(CommandContext context, String command) {
            number = number == 0 ? context.timeMs() + 50 : number;
            return "ok";
        }

        @Override
        public long nextDeadlineMs() {
            return number == 0 ? NO_DEADLINE : number;
        }

        @Override
        public void onDeadline(CommandContext context) {
            number = 0;
            ring();
        }

        void ring() {}
    }

    @Test
    void deadlineMissingFromTheSnapshot() {
        Violation violation = failure(
                () -> new Timed() {
                    @Override
                    public void snapshot(OutputStream out) {}

                    @Override
                    public void restore(InputStream in) {}
                },
                "IncompleteSnapshot");
        assertThat(violation.detail())
                .containsPattern("The next deadline is \\d+ ms on an instance that was never restored, but none on");
    }

    @Test
    void wallClockInATimer() {
        Violation violation = failure(
                () -> new Timed() {
                    @Override
                    void ring() {
                        balances.put("rang", System.nanoTime());
                    }
                },
                "Divergence");
        assertThat(violation.detail()).contains("Field 'balances' is {\"rang\"=");
    }

    @Test
    void timerThatThrows() {
        Violation violation = failure(
                () -> new Timed() {
                    @Override
                    void ring() {
                        throw new CommandRejectedException("No.");
                    }
                },
                "StateMachineThrew");
        assertThat(violation).hasMessageContaining("onDeadline() threw").hasRootCauseMessage("No.");
    }

    @Test
    void commandThatThrows() {
        Violation violation = failure(
                () -> stamping(() -> {
                    throw new ArithmeticException("seven");
                }),
                "StateMachineThrew");
        assertThat(violation)
                .hasMessageContaining("Applying command \"" + firstCommand + "\" at index " + firstIndex + " threw")
                .hasCauseInstanceOf(ArithmeticException.class);
    }

    @Test
    void viewThatLaterCommandsChange() {
        Violation violation = failure(
                () -> new Ledger() {
                    @Override
                    public Optional<View> view() {
                        return Optional.of(this::snapshot);
                    }
                },
                "MutableView");
        assertThat(violation.detail()).contains("in a view written at once", "in one written after later commands");
    }

    @Test
    void queryThatMutates() {
        Violation violation =
                failure(Ledger.simulation(Ledger.Draining::new).queries(Ledger::account), "MutatingQuery");
        assertThat(violation.detail()).containsPattern("Query \"a\\d+\", after index \\d+, is the first to change");
    }

    @Test
    void snapshotThatThrows() {
        Violation violation = failure(
                () -> new Ledger() {
                    @Override
                    public void snapshot(OutputStream out) throws IOException {
                        if (balances.size() > 3) {
                            throw new IOException("Too many.");
                        }
                        super.snapshot(out);
                    }
                },
                "SnapshotFailed");
        assertThat(violation)
                .hasMessageContaining("Writing the snapshot taken after command ")
                .hasRootCauseMessage("Too many.");
    }

    @Test
    void restoreThatReadsTooMuch() {
        Violation violation = failure(
                () -> new Ledger() {
                    @Override
                    public void restore(InputStream in) throws IOException {
                        super.restore(in);
                        balances.put("extra", new DataInputStream(in).readLong());
                    }
                },
                "RestoreFailed");
        assertThat(violation)
                .hasMessageContaining("Restoring the snapshot taken after command ")
                .hasCauseInstanceOf(EOFException.class);
    }

    @Test
    void codecsThatDoNotRoundTrip() {
        Codec<String> shouting = new Codec<>() {
            @Override
            public byte[] encode(String value) {
                return Codec.strings().encode(value.toUpperCase(Locale.ROOT));
            }

            @Override
            public String decode(byte[] bytes) {
                return Codec.strings().decode(bytes);
            }
        };
        var commands = new MachineType<>("ledger", shouting, Codec.strings());
        assertThat(failure(MachineSimulation.of(commands, Counting::new, random -> "a 1"), "CodecFailed"))
                .hasMessageContaining("The command codec does not round-trip: a value is \"a 1\" before encoding, but"
                        + " \"A 1\" after decoding.");
        var results = new MachineType<>("ledger", Codec.strings(), shouting);
        assertThat(failure(MachineSimulation.of(results, Counting::new, random -> "a 1"), "CodecFailed"))
                .hasMessageContaining("The result codec does not round-trip: a value is \"ok\" before encoding");
    }

    @Test
    void generatorsThatFail() {
        Function<RandomGenerator, String> broken = random -> {
            throw new IllegalStateException("Empty.");
        };
        assertThat(failure(MachineSimulation.of(Ledger.TYPE, Ledger::new, broken), "GeneratorFailed"))
                .hasMessageContaining("The command generator threw java.lang.IllegalStateException: Empty.");
        assertThat(failure(Ledger.simulation(Ledger::new).queries(broken), "GeneratorFailed"))
                .hasMessageContaining("The query generator threw");
        assertThat(failure(MachineSimulation.of(Ledger.TYPE, Ledger::new, random -> null), "GeneratorFailed"))
                .hasMessageContaining("The command generator returned null.");
    }

    @Test
    void factoriesThatFail() {
        Ledger shared = new Ledger();
        assertThat(failure(() -> shared, "SharedState"))
                .hasMessageContaining("The factory returned the same instance twice.");
        assertThat(failure(() -> null, "FactoryFailed")).hasMessageContaining("The factory returned null.");
    }

    /** Its instances always agree, because they are the same. */
    private static final class Static extends Ledger {
        private static final Map<String, Long> ALL = new HashMap<>();

        @Override
        public String apply(CommandContext context, String command) {
            ALL.put(command, 1L);
            return "ok";
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            write(ALL, out);
        }

        @Override
        public void restore(InputStream in) {}
    }

    @Test
    void staticState() {
        Static.ALL.clear();
        assertThat(failure(Static::new, "SharedState")).hasMessageContaining("Field 'ALL' is {} at first, but {\"a");
    }
}
