package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client reads an entry of the largest size that a cluster can allow. */
@Tag("real-clock")
@Tag("slow")
final class LargestEntryTest {
    private static final int LARGEST = 64 << 20;

    @Test
    void aClientTailsAndBacksUpWhatItAppended() throws IOException {
        byte[] payload = new byte[LARGEST];
        Arrays.fill(payload, (byte) 7);
        try (Member member = TestOptions.realClock()
                        .ephemeral()
                        .maxEntryBytes(LARGEST)
                        .start("127.0.0.1:0");
                PandoClient client = PandoClient.connect(List.of(member.self().address()))) {
            long index = client.append(payload).index();
            try (Listener entries = client.tail(index, false)) {
                assertThat(Arrays.equals(entries.next().payload(), payload)).isTrue();
                assertThat(entries.iterator().hasNext()).isFalse();
            }
            assertThat(client.backup(OutputStream.nullOutputStream()).bytes()).isGreaterThan(LARGEST);
        }
    }
}
