package dev.pando.internal.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pando.transport.Packet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class InflightWindowTest {
    private final Queue<Append> queue = new ArrayDeque<>();
    private final InflightWindow<Append> window = new InflightWindow<>(10, this::hasCapacity);
    private int capacity = Integer.MAX_VALUE;

    private record Append(int machine, int size, boolean markSent) implements InflightWindow.Item {
        @Override
        public byte[] payload() {
            return new byte[size];
        }
    }

    private boolean hasCapacity() {
        return window.size() < capacity;
    }

    private void enqueue(int machine, int... sizes) {
        for (int size : sizes) {
            queue.add(new Append(machine, size, true));
        }
    }

    /** Sends all packets, and describes each by its first sequence number and the sizes of its payloads. */
    private List<String> sendAll() {
        List<String> packets = new ArrayList<>();
        for (Packet.Append p = window.nextPacket(7, 3, queue); p != null; p = window.nextPacket(7, 3, queue)) {
            window.sent(p);
            packets.add(p.firstSequence() + ":"
                    + p.payloads().stream().map(bytes -> bytes.length).toList());
        }
        return packets;
    }

    @Test
    void aPacketEndsAtTheSizeLimitOrWhereTheStateMachineChanges() {
        enqueue(0, 4, 6, 1, 25, 1);
        enqueue(5, 2, 0);
        assertThat(sendAll()).containsExactly("1:[4, 6]", "3:[1]", "4:[25]", "5:[1]", "6:[2, 0]");
    }

    @Test
    void aWithdrawnAppendGetsNoSequenceNumber() {
        enqueue(0, 1);
        queue.add(new Append(0, 2, false));
        enqueue(0, 3);
        assertThat(sendAll()).containsExactly("1:[1, 3]");
        assertThat(window.bytes()).isEqualTo(4);
    }

    @Test
    void retriesKeepTheirNumbersAndSkipWhatIsAcknowledged() {
        enqueue(0, 1, 2, 3, 4);
        sendAll();
        window.remove(1);
        window.remove(3);
        window.rewind();
        enqueue(0, 5);
        assertThat(sendAll()).containsExactly("2:[2]", "4:[4, 5]");
        assertThatIllegalArgumentException().isThrownBy(() -> window.remove(3));
        window.remove(2);
        assertThat(window.first()).isEqualTo(4);
    }

    @Test
    void aPacketThatWasNotSentIsOfferedAgainWithoutWhatWasAcknowledgedSince() {
        enqueue(0, 1, 2);
        assertThat(window.nextPacket(7, 3, queue)).isNotNull();
        window.remove(1);
        assertThat(sendAll()).containsExactly("2:[2]");
    }

    @Test
    void appendsStayQueuedWhileTheWindowIsFull() {
        capacity = 2;
        enqueue(0, 1, 2, 3);
        assertThat(sendAll()).containsExactly("1:[1, 2]");
        window.remove(2);
        assertThat(sendAll()).isEmpty();
        window.remove(1);
        assertThat(sendAll()).containsExactly("3:[3]");
    }

    @Test
    void resetReturnsTheAppendsInOrderAfterTheRingWrappedAndGrew() {
        for (int size = 1; size <= 100; size++) {
            enqueue(0, size);
            sendAll();
            if (size % 4 == 0) {
                window.remove(window.first());
            }
        }
        assertThat(window.reset())
                .extracting(Append::size)
                .hasSize(75)
                .isSorted()
                .startsWith(26);
        assertThat(window.bytes()).isZero();
        enqueue(0, 1);
        assertThat(sendAll()).containsExactly("1:[1]");
    }
}
