package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The queue state machine with delays, a delivery limit and dead letters. Commands have consecutive indexes. */
final class QueueDeliveriesTest {
    private final QueueMachine machine = new QueueMachine();
    private long index;
    private long timeMs;

    private QueueCommand.Result apply(QueueCommand command) {
        return machine.apply(new ScriptedContext(++index, timeMs), command);
    }

    private void offer(int bytes) {
        apply(new QueueCommand.Offer(new byte[bytes]));
    }

    /** Returns the id and the number of deliveries. The token is the current index. */
    private String take() {
        QueueItem item = apply(new QueueCommand.Take(10)).item();
        return item == null ? "-" : describe(item);
    }

    private static String describe(QueueItem item) {
        return item.id() + " x" + item.takes();
    }

    private List<String> deadLetters(long afterId, int limit) {
        byte[] page = QueueCommand.Result.CODEC.encode(machine.query(new QueueCommand.DeadLetters(afterId, limit)));
        return QueueCommand.Result.CODEC.decode(page).page().stream()
                .map(QueueDeliveriesTest::describe)
                .toList();
    }

    private long size() {
        return machine.query(new QueueCommand.Size()).number();
    }

    @Test
    void aDelayedItemIsOvertakenAndThenReturnsToItsPosition() {
        offer(1);
        offer(1);
        offer(1);
        take();
        assertThat(apply(new QueueCommand.GiveBackLater(4, 5)).done()).isTrue();
        assertThat(apply(new QueueCommand.Done(4)).done()).isFalse();
        assertThat(machine.nextDeadlineMs()).isEqualTo(5);
        assertThat(size()).isEqualTo(3);
        timeMs = 4;
        assertThat(take()).isEqualTo("2 x1");
        timeMs = 5;
        assertThat(List.of(take(), take(), take())).containsExactly("1 x2", "3 x1", "-");
        assertThat(machine.query(new QueueCommand.Available())).isNull();
    }

    @Test
    void theLastDeliveryEndsInTheDeadLettersHoweverItFails() {
        offer(1);
        offer(1);
        offer(1);
        apply(new QueueCommand.LimitDeliveries(2));
        assertThat(List.of(take(), take(), take())).containsExactly("1 x1", "2 x1", "3 x1");
        timeMs = 10;
        take();
        apply(new QueueCommand.GiveBack(index));
        take();
        apply(new QueueCommand.GiveBackLater(index, 5));
        take();
        timeMs = 20;
        assertThat(take()).isEqualTo("-");
        assertThat(size()).isZero();
        assertThat(deadLetters(0, 2)).containsExactly("1 x2", "2 x2");
        assertThat(deadLetters(2, 2)).containsExactly("3 x2");
        assertThat(deadLetters(3, 2)).isEmpty();

        assertThat(Stream.of(
                                new QueueCommand.Requeue(2),
                                new QueueCommand.Requeue(2),
                                new QueueCommand.Discard(2),
                                new QueueCommand.Discard(1),
                                new QueueCommand.Discard(1))
                        .map(command -> apply(command).done()))
                .containsExactly(true, false, false, true, false);
        assertThat(deadLetters(0, 9)).containsExactly("3 x2");
        assertThat(take()).isEqualTo("2 x1");
    }

    @Test
    void anUndoneTakeIsNoDelivery() {
        offer(1);
        apply(new QueueCommand.LimitDeliveries(1));
        take();
        apply(new QueueCommand.UndoTake(index));
        assertThat(take()).isEqualTo("1 x1");
    }

    @Test
    void aConfirmedTakeIsNoFurtherDeliveryAndNeedsItsLease() {
        offer(1);
        take();
        long token = index;
        QueueCommand confirm = new QueueCommand.ConfirmTake(token, 5_000);

        assertThat(apply(confirm).item().takes()).isEqualTo(1);
        assertThat(machine.nextDeadlineMs()).isEqualTo(5_000);
        apply(new QueueCommand.GiveBack(token));
        assertThat(apply(confirm)).isEqualTo(new QueueCommand.Result(false, token, null));
        assertThat(QueueCommand.CODEC.requiredProtocolLevel(confirm)).isEqualTo(4);
    }

    @Test
    void aPageIsLimitedInBytesButNeverEmpty() {
        offer(2 << 20);
        offer(512 << 10);
        offer(512 << 10);
        offer(1);
        apply(new QueueCommand.LimitDeliveries(1));
        for (int i = 0; i < 4; i++) {
            take();
            apply(new QueueCommand.GiveBack(index));
        }
        assertThat(deadLetters(0, 9)).containsExactly("1 x1");
        assertThat(deadLetters(1, 9)).containsExactly("2 x1", "3 x1");
    }

    /** These bytes are stored in users' logs and snapshots, and must never change. */
    @Test
    void goldenFormats() {
        HexFormat hex = HexFormat.of();
        assertThat(Stream.of(
                                new QueueCommand.GiveBackLater(1, 2),
                                new QueueCommand.UndoTake(1),
                                new QueueCommand.ConfirmTake(1, 2),
                                new QueueCommand.LimitDeliveries(1),
                                new QueueCommand.Requeue(1),
                                new QueueCommand.Discard(1),
                                new QueueCommand.DeadLetters(1, 2),
                                new QueueCommand.Available())
                        .map(command -> hex.formatHex(QueueCommand.CODEC.encode(command))))
                .containsExactly("620102", "7501", "540102", "6d01", "7101", "7801", "6c0102", "61");
        offer(1);
        offer(0);
        String format1 = "0102" + "010100000000" + "0200000000";
        assertThat(hex.formatHex(Twins.bytes(machine))).isEqualTo(format1);
        take();
        apply(new QueueCommand.GiveBackLater(index, 9));
        assertThat(Twins.bytes(machine)[0]).isEqualTo((byte) 2);
        apply(new QueueCommand.LimitDeliveries(1));
        take();
        apply(new QueueCommand.GiveBack(index));
        String format2 = "0201" + "010100010009" + "01" + "01" + "0200010000";
        assertThat(hex.formatHex(Twins.bytes(machine))).isEqualTo(format2);

        Twins.restore(machine, hex.parseHex(format1));
        assertThat(hex.formatHex(Twins.bytes(machine))).isEqualTo(format1);
        Twins.restore(machine, hex.parseHex(format2));
        assertThat(deadLetters(0, 9)).containsExactly("2 x1");
        assertThat(machine.nextDeadlineMs()).isEqualTo(9);
        assertThatThrownBy(() -> Twins.restore(machine, new byte[] {4})).hasMessageContaining("has format 4");
    }

    @Test
    void aRestoredTwinStaysTheSame() {
        for (long seed = 0; seed < 10; seed++) {
            new Twins<>(ReplicatedQueue.type("q"), QueueMachine::new).run(seed, 300, QueueDeliveriesTest::random);
        }
    }

    private static QueueCommand random(Random random, int index) {
        int recent = Math.max(0, index - random.nextInt(10));
        return switch (random.nextInt(10)) {
            case 0, 1 -> new QueueCommand.Offer(new byte[random.nextInt(3)]);
            case 2 -> new QueueCommand.GiveBackLater(recent, random.nextInt(100));
            case 3 -> new QueueCommand.UndoTake(recent);
            case 4 -> new QueueCommand.LimitDeliveries(random.nextInt(3));
            case 5 -> new QueueCommand.Requeue(random.nextInt(index));
            case 6 -> new QueueCommand.Discard(random.nextInt(index));
            default -> new QueueCommand.Take(1 + random.nextInt(100));
        };
    }
}
