package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.StateMachine;
import dev.pando.recipes.time.Deadlines;
import java.util.HexFormat;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The lock state machine with waiters. */
final class LockWaitersTest {
    private static final long NEVER = Deadlines.NEVER;

    private final LockMachine machine = new LockMachine();

    private LockCommand.Result apply(long index, long timeMs, LockCommand command) {
        return machine.apply(new ScriptedContext(index, timeMs), command);
    }

    private LockCommand.Result acquire(long index, long timeMs, String owner, long timeoutMs) {
        return apply(index, timeMs, new LockCommand.Acquire("l", owner, 100, timeoutMs));
    }

    private @Nullable LockHolder holder() {
        return machine.query(new LockCommand.Lookup("l")).holder();
    }

    private LockCommand.@Nullable Result turn(long token) {
        return machine.query(new LockCommand.Turn("l", token));
    }

    @Test
    void theLockPassesToWaitersInOrderOnReleaseAndExpiry() {
        assertThat(acquire(1, 0, "ann", 0)).isEqualTo(new LockCommand.Result(true, new LockHolder("ann", 1, 100)));
        assertThat(acquire(2, 5, "bob", NEVER)).isEqualTo(new LockCommand.Result(false, new LockHolder("bob", 2, 105)));
        acquire(3, 5, "cy", NEVER);
        assertThat(turn(2)).isNull();

        apply(4, 10, new LockCommand.Unlock("l", 1));
        LockHolder bob = new LockHolder("bob", 2, 110);
        assertThat(turn(2)).isEqualTo(new LockCommand.Result(true, bob));
        assertThat(turn(3)).isNull();
        assertThat(acquire(5, 10, "eve", 0)).isEqualTo(new LockCommand.Result(false, null));

        assertThat(apply(6, 110, new LockCommand.TryLock("l", "eve", 100)))
                .isEqualTo(new LockCommand.Result(false, new LockHolder("cy", 3, 210)));
        assertThat(turn(2)).isEqualTo(new LockCommand.Result(false, null));
        machine.onDeadline(new ScriptedContext(7, 210));
        assertThat(holder()).isNull();
    }

    @Test
    void waitersThatLeftOrTimedOutAreSkippedAndSetNoDeadline() {
        apply(1, 0, new LockCommand.TryLock("l", "ann", NEVER));
        acquire(2, 0, "left", NEVER);
        acquire(3, 0, "timed out", 50);
        acquire(4, 0, "bob", 51);
        assertThat(machine.nextDeadlineMs()).isEqualTo(StateMachine.NO_DEADLINE);
        assertThat(apply(5, 0, new LockCommand.Unlock("l", 2)).done()).isFalse();
        apply(6, 50, new LockCommand.Unlock("l", 1));
        assertThat(holder()).isEqualTo(new LockHolder("bob", 4, 150));
    }

    @Test
    void aGrantLastsAtMostFiveSeconds() {
        apply(1, 0, new LockCommand.Acquire("l", "ann", NEVER, 0));
        apply(2, 0, new LockCommand.Acquire("l", "bob", 60_000, NEVER));
        machine.onDeadline(new ScriptedContext(3, 5_000));
        assertThat(holder()).isEqualTo(new LockHolder("bob", 2, 10_000));
    }

    /** These bytes are stored in users' logs and snapshots, and must never change. */
    @Test
    void formerPlaceIsNotResumedOnceALaterOneHoldsTheLock() {
        LockCommand.Acquire request = new LockCommand.Acquire("l", "o", 100, 100);
        machine.apply(new ScriptedContext(5, 0), request);

        assertThat(machine.apply(new ScriptedContext(8, 0), new LockCommand.SessionAcquire(request, 4))
                        .holder()
                        .token())
                .isEqualTo(8);
        assertThat(machine.apply(new ScriptedContext(9, 0), new LockCommand.SessionAcquire(request, 6))
                        .holder()
                        .token())
                .isEqualTo(6);
    }

    @Test
    void goldenFormats() {
        HexFormat hex = HexFormat.of();
        assertThat(hex.formatHex(LockCommand.CODEC.encode(new LockCommand.Acquire("l", "b", 100, 7))))
                .isEqualTo("61016c01626407");
        assertThat(hex.formatHex(LockCommand.CODEC.encode(new LockCommand.Turn("l", 2))))
                .isEqualTo("77016c02");
        String format1 = "0101016c01610164";
        String format2 = "0201016c0162026407" + format1;
        acquire(1, 0, "a", 0);
        assertThat(hex.formatHex(Twins.bytes(machine))).isEqualTo(format1);
        acquire(2, 0, "b", 7);
        assertThat(hex.formatHex(Twins.bytes(machine))).isEqualTo(format2);

        Twins.restore(machine, hex.parseHex(format1));
        assertThat(turn(2)).isEqualTo(new LockCommand.Result(false, null));
        Twins.restore(machine, hex.parseHex(format2));
        apply(3, 1, new LockCommand.Unlock("l", 1));
        assertThat(holder()).isEqualTo(new LockHolder("b", 2, 101));
        assertThatThrownBy(() -> Twins.restore(machine, new byte[] {4})).hasMessageContaining("has format 4");
    }

    @Test
    void aRestoredTwinStaysTheSame() {
        for (long seed = 0; seed < 10; seed++) {
            new Twins<>(ReplicatedLock.type("l"), LockMachine::new).run(seed, 300, LockWaitersTest::random);
        }
    }

    private static LockCommand random(Random random, int index) {
        String name = "lock " + random.nextInt(2);
        return switch (random.nextInt(4)) {
            case 0, 1 -> new LockCommand.Unlock(name, Math.max(0, index - random.nextInt(20)));
            case 2 -> new LockCommand.TryLock(name, "ann", 1 + random.nextInt(100));
            default -> new LockCommand.Acquire(name, "bob", 1 + random.nextInt(100), random.nextInt(200));
        };
    }
}
