package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pando.Entry;
import dev.pando.Listener;
import dev.pando.Member;
import dev.pando.Raft;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-clock")
@Tag("extended")
final class MapWriteTest {
    /** Logs and snapshots hold these bytes, and later versions must compute the same fingerprint for a retry. */
    @Test
    void theCommandAndItsFingerprintHaveAFixedEncoding() {
        try (Member member =
                ReplicatedMap.register(Raft.options().ephemeral(), "map").start(":0")) {
            MapWrite write = MapWrite.put("k", new byte[] {7})
                    .ifVersionIn(List.of(9L, 4L, 9L, 5L))
                    .ifVersionNotIn(List.of(5L));

            assertThat(write.submit(member, "map").join()).isEqualTo(new MapUpdate(false, 0));

            try (Listener listener = member.log().listen(1)) {
                Entry entry = listener.next();
                while (entry.kind() != Entry.Kind.DATA) {
                    entry = listener.next();
                }
                assertThat(HexFormat.of().formatHex(entry.payload()))
                        .isEqualTo("6770016b0107000000020409" + "f5e84f5fd0637def");
            }
        }
        assertThat(MapCommand.Result.CODEC.encode(new MapCommand.Result(true, 4, null, 9)))
                .containsExactly(1, 4, 2, 0, 0, 0, 0, 0, 0, 0, 9);
    }

    @Test
    void aNegativeVersionIsRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> MapWrite.remove("k").ifVersionNotIn(List.of(-1L)))
                .withMessage("The versions of a key must be at least 0, but were [-1].");
    }
}
