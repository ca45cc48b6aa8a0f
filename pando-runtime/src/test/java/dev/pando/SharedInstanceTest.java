package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A factory may return the same state machine instance to several members, but only if its snapshot is empty. */
@Tag("real-clock")
@Tag("extended")
final class SharedInstanceTest {
    private static final String LISTEN = "127.0.0.1:0";
    private static final MachineType<Long, Long> TYPE = new MachineType<>("function", Codec.longs(), Codec.longs());

    @TempDir
    Path dir;

    /** Has a constant and a cache, which are not state. */
    private static class Doubler implements StateMachine<Long, Long> {
        private static final Pattern DIGITS = Pattern.compile("\\d+");
        private final Map<Long, Long> cache = new HashMap<>();

        @Override
        public Long apply(CommandContext context, Long number) {
            assertThat(number.toString()).matches(DIGITS);
            return cache.computeIfAbsent(number, key -> 2 * key);
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            out.write(new byte[0]);
            out.close();
        }

        @Override
        public void restore(InputStream in) {}
    }

    /** Has an empty snapshot until its first command. */
    private static final class Tally extends Doubler {
        private int count;

        @Override
        public Long apply(CommandContext context, Long number) {
            count++;
            return (long) count;
        }

        @Override
        public Long query(Long unused) {
            return (long) count;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            out.write(new byte[count]);
        }
    }

    private RaftOptions options(String name, StateMachine<Long, Long> instance) {
        return Raft.options()
                .dataDir(dir.resolve(name))
                .segmentBytes(64 << 10)
                .compaction(CompactionPolicy.never()) // so that a restart replays the log
                .electionTimeout(RealClock.ELECTION_TIMEOUT)
                .machine(TYPE, () -> instance);
    }

    @Test
    void instanceWithAnEmptySnapshotServesSeveralMembersAndRestarts() {
        Doubler shared = new Doubler();
        try (Member first = options("first", shared).start(LISTEN);
                Member second = options("second", shared).start(LISTEN)) {
            assertThat(first.machine(TYPE).submit(1L)).isEqualTo(2);
            assertThat(second.machine(TYPE).submit(2L)).isEqualTo(4);
        }
        try (Member resumed = options("first", shared).resume(LISTEN)) {
            assertThat(resumed.machine(TYPE).submit(3L)).isEqualTo(6);
        }
    }

    @Tag("slow")
    @Test
    void statelessInstanceIsSharedWhileAnotherMemberAppliesACommand() {
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        Doubler shared = new Doubler() {
            @Override
            public Long apply(CommandContext context, Long number) {
                if (number == 1) {
                    entered.complete(null);
                    released.join();
                }
                return super.apply(context, number);
            }
        };
        try (Member first = options("first", shared).start(LISTEN)) {
            CompletableFuture<Long> blocked = first.machine(TYPE).submitAsync(1L);
            entered.join();
            try (Member second = options("second", shared).start(LISTEN)) {
                assertThat(second.machine(TYPE).submit(2L)).isEqualTo(4);
            } finally {
                released.complete(null);
            }
            assertThat(blocked.join()).isEqualTo(2);
        }
    }

    /** Returns instances whose snapshot never ends, is only in a view, or fails. */
    static Stream<StateMachine<Long, Long>> stateful() {
        Doubler endless = new Doubler() {
            @Override
            public void snapshot(OutputStream out) {
                PrintStream ignoringFailures = new PrintStream(out);
                Stream.generate(() -> "row").forEach(ignoringFailures::println);
            }
        };
        Doubler viewed = new Doubler() {
            @Override
            public Optional<View> view() {
                return Optional.of(out -> out.write(1));
            }
        };
        Doubler failing = new Doubler() {
            @Override
            public void snapshot(OutputStream out) throws IOException {
                throw new IOException("a bug");
            }
        };
        return Stream.of(endless, viewed, failing);
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("stateful")
    void usedInstanceWithoutAnEmptySnapshotHalts(StateMachine<Long, Long> shared) {
        try (Member first = options("first", shared).start(LISTEN)) {
            first.machine(TYPE).submit(1L);
        }
        try (Member resumed = options("first", shared).resume(LISTEN)) {
            assertThatThrownBy(() -> resumed.machine(TYPE).submit(1L)).hasMessageContaining("already applied entries");
        }
    }

    @Tag("slow")
    @Test
    void sharedInstanceThatGainsStateHaltsBeforeItReturnsAResult() {
        Tally shared = new Tally();
        try (Member first = options("first", shared).start(LISTEN);
                Member second = options("second", shared).start(LISTEN)) {
            assertThat(first.machine(TYPE).read(0L)).isZero();
            assertThat(second.machine(TYPE).read(0L)).isZero();
            assertThatThrownBy(() -> first.machine(TYPE).submit(1L)).hasMessageContaining("no longer empty");
            assertThatThrownBy(() -> second.machine(TYPE).submit(1L)).hasMessageContaining("no longer empty");
            assertThatThrownBy(() -> first.machine(TYPE).read(0L)).hasMessageContaining("new instance on each call");
        }
    }

    @Tag("slow")
    @Test
    void instanceThatGainsStateOnlyAfterARestartIsNotReplayedInto() {
        Tally reused = new Tally();
        options("first", reused).start(LISTEN).close();
        try (Member resumed = options("first", reused).resume(LISTEN)) {
            assertThat(resumed.machine(TYPE).submit(1L)).isOne();
        }
        try (Member resumed = options("first", reused).resume(LISTEN)) {
            assertThatThrownBy(() -> resumed.machine(TYPE).submit(1L)).hasMessageContaining("already applied entries");
        }
    }
}
