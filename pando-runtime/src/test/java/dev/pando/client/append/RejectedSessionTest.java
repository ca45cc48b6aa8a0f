package dev.pando.client.append;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.internal.command.InflightWindow;
import dev.pando.transport.Packet;
import dev.pando.transport.Packet.Refusal;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Which appends stay in doubt when packets of different lengths start at the same sequence number. */
final class RejectedSessionTest {
    private final InflightWindow<ClientAppend> window = new InflightWindow<>(1 << 20, () -> true);
    private final RejectedSession session = new RejectedSession(window);

    /** Sends one packet with all unacknowledged appends and some new ones. */
    private void sendAll(int added) {
        ArrayDeque<ClientAppend> queue = new ArrayDeque<>();
        for (int i = 0; i < added; i++) {
            queue.add(ClientPayload.blocking(new byte[1]));
        }
        window.rewind();
        session.sent(Objects.requireNonNull(window.nextPacket(1, 1, queue)));
    }

    private void reject(long expected) {
        session.received(new Packet.AppendRefused(1, 1, new Refusal(Refusal.Code.BUSY, null, "Busy."), expected));
    }

    private List<Long> inDoubt() {
        return LongStream.range(window.first(), window.first() + window.size())
                .filter(sequence -> Objects.requireNonNull(window.get(sequence)).mayBeInLog())
                .boxed()
                .toList();
    }

    @Test
    void aRejectionIsAttributedToTheShortestPacket() {
        sendAll(2);
        sendAll(2);
        reject(0);
        assertThat(inDoubt()).containsExactly(1L, 2L, 3L, 4L);
        reject(0);
        assertThat(inDoubt()).isEmpty();
    }

    @Test
    void appendsThatALeaderAcceptedStayInDoubt() {
        sendAll(2);
        sendAll(3);
        reject(4);
        reject(0);
        assertThat(inDoubt()).containsExactly(1L, 2L, 3L);
    }

    @Test
    void aLateRejectionOfAnAcknowledgedPacketDoesNotCountForALongerOne() {
        sendAll(1);
        sendAll(2);
        window.remove(1);
        session.acknowledged();
        reject(0);
        assertThat(inDoubt()).containsExactly(2L, 3L);
    }
}
