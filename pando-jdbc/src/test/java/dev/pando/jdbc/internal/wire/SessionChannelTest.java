package dev.pando.jdbc.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.transport.Packet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

final class SessionChannelTest {
    private static final byte[] BLOCK = new byte[Packet.Sql.MAX_BYTES];

    private final List<Packet.Sql> sent = new ArrayList<>();
    private final SessionChannel channel = new SessionChannel(1, sent::add, new NoWaits());

    private static final class NoWaits implements SessionChannel.Waits {
        @Override
        public void await(BooleanSupplier condition) throws IOException {
            if (!condition.getAsBoolean()) {
                throw new IOException("It would wait.");
            }
        }

        @Override
        public void wake() {}
    }

    @Test
    void writeWaitsOnceTheWindowIsUsed() throws IOException {
        channel.addCredit(SessionChannel.WINDOW_BYTES);
        for (int i = 0; i < 5; i++) {
            channel.write(BLOCK, BLOCK.length);
        }

        assertThatThrownBy(() -> channel.write(BLOCK, BLOCK.length)).hasMessage("It would wait.");
        assertThat(sent).hasSize(5);
    }

    @Test
    void peerThatExceedsItsCreditEndsTheSessionAfterTheEarlierData() throws IOException {
        for (int i = 0; i < 1_000; i++) {
            channel.received(new Packet.Sql(1, Packet.Sql.Kind.DATA, 0, BLOCK));
        }

        for (int i = 0; i < 5; i++) {
            assertThat(channel.read()).isSameAs(BLOCK);
        }
        assertThatThrownBy(channel::read).hasMessage("The peer has sent data beyond its credit.");
    }
}
