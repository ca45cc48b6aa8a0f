package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A factory may return the same state machine instance to several members, but only if it has no state. */
@Tag("real-clock")
final class SharedInstanceTest {
    private static final String LISTEN = "127.0.0.1:0";
    private static final MachineType<Long, Long> TYPE = new MachineType<>("function", Codec.longs(), Codec.longs());
    private static final AtomicLong TOTAL = new AtomicLong();

    @TempDir
    Path dir;

    private record Calculator(LongUnaryOperator function, boolean savesTotal) implements StateMachine<Long, Long> {
        @Override
        public Long apply(CommandContext context, Long number) {
            return function.applyAsLong(number);
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            if (savesTotal) {
                out.write(TOTAL.intValue());
            }
        }

        @Override
        public void restore(InputStream in) {}
    }

    private RaftOptions options(String name, StateMachine<Long, Long> instance) {
        return Raft.options()
                .dataDir(dir.resolve(name))
                .segmentBytes(64 << 10)
                .electionTimeout(RealClock.ELECTION_TIMEOUT)
                .machine(TYPE, () -> instance);
    }

    @Test
    void statelessInstanceServesSeveralMembersAndRestarts() {
        Calculator shared = new Calculator(number -> 2 * number, false);
        try (Member first = options("first", shared).start(LISTEN);
                Member second = options("second", shared).start(LISTEN)) {
            assertThat(first.machine(TYPE).submit(1L)).isEqualTo(2);
            assertThat(second.machine(TYPE).submit(2L)).isEqualTo(4);
        }
        try (Member resumed = options("first", shared).resume(LISTEN)) {
            assertThat(resumed.machine(TYPE).submit(3L)).isEqualTo(6);
        }
    }

    /** Returns one instance that hides its state in a lambda, and one that keeps it in a static field. */
    static Stream<StateMachine<Long, Long>> stateful() {
        return Stream.of(
                new Calculator(new AtomicLong()::addAndGet, false),
                new Calculator(number -> TOTAL.addAndGet(number), true));
    }

    @ParameterizedTest
    @MethodSource("stateful")
    void instanceWithFinalFieldsAndHiddenStateHalts(StateMachine<Long, Long> shared) {
        try (Member first = options("first", shared).start(LISTEN)) {
            first.machine(TYPE).submit(1L);
        }
        try (Member resumed = options("first", shared).resume(LISTEN)) {
            assertThatThrownBy(() -> resumed.machine(TYPE).submit(1L)).hasMessageContaining("new instance");
        }
    }
}
