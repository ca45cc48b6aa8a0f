package dev.pando.testkit.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.ConcurrentQueryable;
import dev.pando.FileStateMachine;
import dev.pando.MachineContext;
import dev.pando.Member;
import dev.pando.QueryType;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.testkit.FaultKind;
import dev.pando.testkit.MachineSimulation;
import dev.pando.testkit.TestCluster;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Users check their own state machines with {@link MachineSimulation}. These tests give it a correct state machine that
 * keeps its state in files, and then variants with one defect each, which it must report.
 */
@Tag("slow")
final class FileMachinesTest {
    private static final QueryType<String, String> BALANCE = new QueryType<>(Codec.strings(), Codec.strings());

    /** The instances, views and reads that are open. */
    private final Set<Object> open = ConcurrentHashMap.newKeySet();

    private final Set<Path> directories = ConcurrentHashMap.newKeySet();

    /**
     * The correct state machine. A command names an account, and adds 1 to its balance. Commands are buffered until
     * their batch ends, and are then appended to a file. It has checkpoints instead of snapshot() and restore().
     */
    private class Journal
            implements FileStateMachine<String, String>, ConcurrentQueryable<String, String>, AutoCloseable {
        final Path file;
        final Map<String, Long> stored = new HashMap<>();
        final List<String> batch = new ArrayList<>();

        Journal(MachineContext context) {
            file = context.directory().resolve("journal");
            try {
                write();
                Files.readAllLines(file).forEach(this::count);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            directories.add(context.directory().getParent());
            open.add(this);
        }

        private void write() throws IOException {
            Files.write(file, batch, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }

        private void count(String account) {
            stored.merge(account, 1L, Long::sum);
        }

        @Override
        public String apply(CommandContext context, String account) {
            assertThat(context.term()).isPositive();
            batch.add(account);
            return Long.toString(stored.getOrDefault(account, 0L) + Collections.frequency(batch, account));
        }

        @Override
        public void endBatch() {
            try {
                write();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            batch.forEach(this::count);
            batch.clear();
        }

        @Override
        public String query(String account) {
            return stored.getOrDefault(account, 0L).toString();
        }

        @Override
        public QueryType<String, String> queryType() {
            return BALANCE;
        }

        @Override
        public Read<String> beginRead(String account) {
            String pinned = query(account);
            return trackOpen(new Read<>() {
                @Override
                public String run() {
                    return pinned;
                }

                @Override
                public void close() {
                    trackClose(this);
                }
            });
        }

        @Override
        public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
            byte[] fixed = Files.readAllBytes(file);
            return () -> {
                Files.write(empty.resolve("journal"), fixed);
                Path subdirectory = Files.createDirectory(empty.resolve("meta"));
                Path immutableFile = Files.writeString(subdirectory.resolve("version"), "1");
                return Set.of(immutableFile);
            };
        }

        @Override
        public void close() {
            trackClose(this);
        }
    }

    private <T> T trackOpen(T resource) {
        open.add(resource);
        return resource;
    }

    private void trackClose(Object resource) {
        boolean wasOpen = open.remove(resource);
        assertThat(wasOpen).as("was open").isTrue();
    }

    @AfterEach
    void everythingIsClosedAndDeleted() {
        assertThat(open).isEmpty();
        assertThat(directories).noneMatch(Files::exists);
    }

    private static MachineSimulation<String, String> simulation(Function<MachineContext, Journal> factory) {
        return MachineSimulation.inDirectory(Ledger.TYPE, factory, Ledger::account)
                .queries(BALANCE, Ledger::account)
                .options(Ledger.SHORT)
                .seed(2);
    }

    private static void assertFails(String violation, String text, Function<MachineContext, Journal> factory) {
        assertThatThrownBy(simulation(factory)::run)
                .hasMessageStartingWith(violation + ": ")
                .hasMessageContaining(text);
    }

    /**
     * A defective checkpoint of the journal {@code file} to {@code copy}. The returned task finishes the checkpoint
     * later, and returns the files that it declares immutable.
     */
    private interface Checkpointer {
        Callable<Set<Path>> begin(Path file, Path copy) throws IOException;
    }

    private void assertCheckpointFails(String violation, String text, Checkpointer checkpointer) {
        assertFails(violation, text, context -> new Journal(context) {
            @Override
            public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
                return checkpointer.begin(file, empty.resolve("journal"));
            }
        });
    }

    @Test
    void correctStateMachinePassesUnderCrashes() {
        assertThat(simulation(Journal::new)
                        .options(Ledger.SHORT.faults(Set.of(FaultKind.CRASH)))
                        .run())
                .singleElement()
                .satisfies(result -> assertThat(result.faults()).containsKey("CRASH"));
    }

    @Test
    void heapStateMachinesAreClosedAndTheirViewsReleased() {
        class Closeable extends Ledger implements AutoCloseable {
            @Override
            public Optional<View> view() {
                Map<String, Long> copy = new TreeMap<>(balances);
                return Optional.of(trackOpen(new View() {
                    @Override
                    public void writeTo(OutputStream out) throws IOException {
                        write(copy, out);
                    }

                    @Override
                    public void release() {
                        trackClose(this);
                    }
                }));
            }

            @Override
            public void close() {
                trackClose(this);
            }
        }
        assertThat(Ledger.simulation(() -> trackOpen(new Closeable())).run()).hasSize(1);
    }

    @Test
    void checkpointThatIsNotFixedAtTheCallIsFound() {
        assertCheckpointFails("MutableView", "Fix the state before checkpoint()", (file, copy) -> () -> {
            Files.copy(file, copy);
            return Set.of();
        });
    }

    @Test
    void checkpointThatLosesStateIsFound() {
        assertCheckpointFails("IncompleteSnapshot", "on an instance that was never restored", (file, copy) -> Set::of);
    }

    @Test
    void changingFileThatIsDeclaredImmutableIsFound() {
        assertCheckpointFails("MutableView", "declares 'journal' immutable, but the file has changed", (file, copy) -> {
            Files.createLink(copy, file);
            return () -> Set.of(copy);
        });
    }

    @Test
    void fileOutsideTheCheckpointIsFound() {
        assertCheckpointFails("SnapshotFailed", "outside its directory", (file, copy) -> () -> Set.of(file));
    }

    @Test
    void commandThatMissesBufferedWritesIsFound() {
        assertFails("BatchDependence", "if each command is a batch", context -> new Journal(context) {
            @Override
            public String apply(CommandContext command, String account) {
                batch.add(account);
                return query(account);
            }
        });
    }

    @Test
    void readThatIsNotPinnedIsFound() {
        assertFails("UnpinnedRead", "in one that runs after later commands", context -> new Journal(context) {
            @Override
            public Read<String> beginRead(String account) {
                return () -> query(account);
            }
        });
    }

    @Test
    void failingCloseIsReportedAndTheOtherInstancesAreClosed() {
        assertFails("StateMachineThrew", "close() threw", context -> new Journal(context) {
            @Override
            public void close() {
                super.close();
                throw new IllegalStateException("Busy.");
            }
        });
    }

    @Test
    void testClusterRestartsAMemberFromItsCheckpoint() {
        RaftOptions options = Raft.options().machineInDirectory(Ledger.TYPE, Journal::new);
        try (TestCluster cluster = TestCluster.start(options)) {
            Member member = cluster.member(2);
            member.machine(Ledger.TYPE).submit("a");
            member.compactAsync().join();
            member.machine(Ledger.TYPE).submit("a");

            Member restarted = cluster.restart(member);

            assertThat(restarted.machine(Ledger.TYPE).queries(BALANCE).read("a"))
                    .isEqualTo("2");
        }
    }
}
