package dev.pando.testkit.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.CommandRejectedException;
import dev.pando.FileStateMachine;
import dev.pando.MachineContext;
import dev.pando.MachineType;
import dev.pando.StateMachine;
import dev.pando.testkit.MachineSimulation;
import dev.pando.testkit.SimulationOptions;
import dev.pando.testkit.Violation;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Gives {@link MachineSimulation#upgradeTo} correct releases of a sum, and releases with one fault each. */
@Tag("slow")
final class ReleasesTest {
    private static final MachineType<Long, Long> OLD =
            new MachineType<>("sum", Codec.longs(), Codec.longs()).withVersion(2);
    private static final MachineType<Long, Long> NEW = OLD.withVersion(3);

    /** The old release rejects this command. */
    private static final long UNKNOWN = 7;

    private final Set<Store> openStores = new HashSet<>();

    @AfterEach
    void everyStoreIsClosed() {
        assertThat(openStores).isEmpty();
    }

    /** The old release. Its results depend on all of the context, and it halves the sum 100 ms after a command. */
    private static class Sum implements StateMachine<Long, Long> {
        long sum;
        long deadlineMs = NO_DEADLINE;

        @Override
        public Long apply(CommandContext context, Long amount) {
            if (amount == UNKNOWN) {
                throw new CommandRejectedException("Unknown amount.");
            }
            sum += amount
                    + (context.index() + context.timeMs() + context.random().nextInt(9)) % 3;
            deadlineMs = Math.min(deadlineMs, context.timeMs() + 100);
            return sum;
        }

        @Override
        public Long query(Long unused) {
            return sum;
        }

        @Override
        public long nextDeadlineMs() {
            return deadlineMs;
        }

        @Override
        public void onDeadline(CommandContext context) {
            sum /= 2;
            deadlineMs = NO_DEADLINE;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(sum);
            new DataOutputStream(out).writeLong(deadlineMs);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            sum = new DataInputStream(in).readLong();
            deadlineMs = new DataInputStream(in).readLong();
        }
    }

    /** The same state machine, with checkpoints. */
    private class Store extends Sum implements FileStateMachine<Long, Long>, AutoCloseable {
        Store(MachineContext context) {
            Path file = context.directory().resolve("sum");
            if (Files.exists(file)) {
                try (InputStream in = Files.newInputStream(file)) {
                    restore(in);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
            openStores.add(this);
        }

        @Override
        public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
            try (OutputStream out = Files.newOutputStream(empty.resolve("sum"))) {
                snapshot(out);
            }
            return Set::of;
        }

        @Override
        public void close() {
            openStores.remove(this);
        }
    }

    /** A sum whose results have another type. */
    private record Converting<R>(Sum sum, LongFunction<R> convert) implements StateMachine<Long, R> {
        @Override
        public R apply(CommandContext context, Long amount) {
            return convert.apply(sum.apply(context, amount));
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            sum.snapshot(out);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            sum.restore(in);
        }
    }

    private static <R> MachineSimulation<Long, R> shortened(MachineSimulation<Long, R> simulation) {
        return simulation
                .seeds(1)
                .options(SimulationOptions.DEFAULT.members(3, 3).faultTime(Duration.ofSeconds(3)));
    }

    private static <R> MachineSimulation<Long, R> from(
            MachineType<Long, R> type, Supplier<StateMachine<Long, R>> factory) {
        return shortened(MachineSimulation.of(type, factory, random -> random.nextLong(10)));
    }

    private static MachineSimulation<Long, Long> fromHeap() {
        return from(OLD, Sum::new);
    }

    private MachineSimulation<Long, Long> fromStore() {
        return shortened(MachineSimulation.inDirectory(OLD, Store::new, random -> random.nextLong(10)));
    }

    private static void assertFails(MachineSimulation<?, ?> simulation, String... texts) {
        assertThatThrownBy(simulation::run)
                .isInstanceOf(Violation.class)
                .hasMessageStartingWith("IncompatibleRelease: State machine 'sum' failed with seed 1.")
                .hasMessageContainingAll(texts);
    }

    @Test
    void changeBehindAVersionCheckPasses() {
        Set<Integer> versions = new HashSet<>();
        fromHeap()
                .queries(random -> 0L)
                .upgradeTo(NEW, () -> new Sum() {
                    @Override
                    public Long apply(CommandContext context, Long amount) {
                        versions.add(context.version());
                        if (amount == UNKNOWN) {
                            throw new CommandRejectedException("The reason may change.");
                        }
                        return super.apply(context, context.version() >= 3 ? -amount : amount);
                    }
                })
                .run();

        assertThat(versions).containsExactly(2);
    }

    @Test
    void firstChangedResultIsNamedWithBothValuesAndTheRemedy() {
        List<String> changed = new ArrayList<>();
        MachineSimulation<Long, Long> simulation = fromHeap().upgradeTo(NEW, () -> new Sum() {
            @Override
            public Long apply(CommandContext context, Long amount) {
                long before = super.apply(context, amount);
                if (amount == 5) {
                    sum -= 10;
                    changed.add("The first difference is at command 5 at index " + context.index()
                            + ", where version 2 is active.\nThe result is " + before + " in the old release, but "
                            + sum + " in the new release.\nRaise the version");
                }
                return sum;
            }
        });

        Throwable failure = catchThrowable(simulation::run);

        assertThat(failure).hasMessageContaining(changed.get(0));
    }

    @Test
    void acceptingWhatTheOldReleaseRejectedFails() {
        MachineSimulation<Long, Long> simulation = fromHeap().upgradeTo(NEW, () -> new Sum() {
            @Override
            public Long apply(CommandContext context, Long amount) {
                return amount == UNKNOWN ? Long.valueOf(-1) : super.apply(context, amount);
            }
        });

        assertFails(simulation, "command 7", "a rejection (Unknown amount.) in the old release, but -1 in the new");
    }

    @Test
    void throwingInsteadOfRejectingFails() {
        MachineSimulation<Long, Long> simulation = fromHeap().upgradeTo(NEW, () -> new Sum() {
            @Override
            public Long apply(CommandContext context, Long amount) {
                if (amount == UNKNOWN) {
                    throw new IllegalStateException("bug");
                }
                return super.apply(context, amount);
            }
        });

        assertFails(simulation, "command 7", "but an exception (java.lang.IllegalStateException: bug) in the new");
    }

    @Test
    void oldReleaseThatThrowsAtItsOwnVersionIsBlamed() {
        Supplier<StateMachine<Long, Long>> faulty = () -> new Sum() {
            @Override
            public Long apply(CommandContext context, Long amount) {
                return amount / (2 - context.version());
            }
        };

        assertThatThrownBy(from(OLD, faulty).upgradeTo(NEW, faulty)::run).hasMessageStartingWith("StateMachineThrew");
    }

    @Test
    void changedDeadlineFails() {
        MachineSimulation<Long, Long> simulation = fromHeap().upgradeTo(NEW, () -> new Sum() {
            @Override
            public long nextDeadlineMs() {
                return NO_DEADLINE;
            }
        });

        assertFails(simulation, "The next deadline is", "but none in the new release");
    }

    @Test
    void changedResultOfAQueryFails() {
        MachineSimulation<Long, Long> simulation = fromHeap().upgradeTo(NEW, () -> new Sum() {
            @Override
            public Long query(Long unused) {
                return -1L;
            }
        });

        assertFails(simulation.queries(random -> 0L), "The result of query 0 is", "but -1 in the new release");
    }

    @Test
    void codecThatCannotDecodeOldCommandsFails() {
        Codec<Long> decimal = textCodec(String::valueOf, Long::valueOf);

        assertFails(
                fromHeap().upgradeTo(new MachineType<>("sum", decimal, Codec.longs(), "", 3), Sum::new),
                "The command codec, asked to decode",
                "must also decode the old commands");
    }

    @Test
    void misreadingAnOldSnapshotFails() {
        MachineSimulation<Long, Long> simulation = fromHeap().upgradeTo(NEW, () -> new Sum() {
            @Override
            public void restore(InputStream in) throws IOException {
                super.restore(in);
                sum += 100;
            }
        });

        assertFails(simulation, "in the new release after an old snapshot", "read all of an old snapshot");
    }

    @Test
    void snapshotThatTheOldReleaseCannotReadFails() {
        MachineSimulation<Long, Long> simulation = fromHeap().upgradeTo(NEW, () -> new Sum() {
            @Override
            public void snapshot(OutputStream out) throws IOException {
                out.write(1);
            }
        });

        assertFails(
                simulation, "The old release cannot restore a new snapshot", "EOFException", "Write the old format");
    }

    @Test
    void moveFromTheHeapToAStorePasses() {
        assertThat(fromHeap().upgradeToDirectory(OLD, Store::new).run()).hasSize(1);
    }

    @Test
    void unchangedStorePasses() {
        assertThat(fromStore().upgradeToDirectory(NEW, Store::new).run()).hasSize(1);
    }

    @Test
    void moveFromAStoreToTheHeapFails() {
        assertFails(fromStore().upgradeTo(NEW, Sum::new), "Only a FileStateMachine with a directory");
    }

    @Test
    void storeThatMigratesWhenItOpensFails() {
        MachineSimulation<Long, Long> simulation = fromStore().upgradeToDirectory(NEW, context -> {
            Store store = new Store(context);
            store.sum *= 100;
            return store;
        });

        assertFails(simulation, "in the new release after an old snapshot", "change no data when it opens a store");
    }

    private record Receipt(long balance) {}

    private record NewReceipt(String currency, int balance) {}

    private static <T> Codec<T> textCodec(Function<T, String> print, Function<String, T> parse) {
        return new Codec<>() {
            @Override
            public byte[] encode(T value) {
                return print.apply(value).getBytes(UTF_8);
            }

            @Override
            public T decode(byte[] bytes) {
                return parse.apply(new String(bytes, UTF_8));
            }
        };
    }

    private static MachineSimulation<?, ?> withNewEncoding(int version, int fee) {
        Codec<Receipt> old = textCodec(receipt -> "" + receipt.balance(), text -> new Receipt(Long.parseLong(text)));
        Codec<NewReceipt> next = textCodec(
                receipt -> receipt.currency() + receipt.balance(),
                text -> new NewReceipt(text.substring(0, 3), Integer.parseInt(text.substring(3))));
        return from(new MachineType<>("sum", Codec.longs(), old), () -> new Converting<>(new Sum(), Receipt::new))
                .upgradeTo(
                        new MachineType<>("sum", Codec.longs(), next, "", version),
                        () -> new Converting<>(new Sum(), sum -> new NewReceipt("EUR", (int) sum - fee)));
    }

    @Test
    void newEncodingOfResultsNeedsAVersion() {
        assertFails(withNewEncoding(0, 0), "Raise the version");
        assertThat(withNewEncoding(1, 0).run()).hasSize(1);
    }

    @Test
    void changedValueInANewEncodingFailsAlthoughMembersWouldNotCompareIt() {
        assertFails(withNewEncoding(1, 10), "Receipt[balance=", "but NewReceipt[currency=\"EUR\", balance=");
    }

    private static MachineSimulation<?, ?> withJson(String format) {
        MachineType<Long, String> type = new MachineType<>("sum", Codec.longs(), Codec.strings());
        return from(type, () -> new Converting<>(new Sum(), sum -> "{\"a\":1,\"sum\":" + sum + "}"))
                .upgradeTo(type.withVersion(1), () -> new Converting<>(new Sum(), format::formatted));
    }

    @Test
    void jsonIsComparedAsMembersCompareIt() {
        assertThat(withJson("{\"sum\":%s,\"b\":2,\"a\":1}").run()).hasSize(1);
        assertFails(withJson("{\"sum\":%s,\"b\":2,\"a\":3}"), "in the new release");
    }

    @Test
    void releasesInTheWrongOrderAreRejected() {
        assertThatThrownBy(() -> from(NEW, Sum::new).upgradeTo(OLD, Sum::new))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("at least version 3");
    }
}
