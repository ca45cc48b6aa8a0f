package dev.pando.runtime.divergence;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.MachineType;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.loop.LogThrottle;
import dev.pando.runtime.ManualLoop;
import dev.pando.transport.Packet;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

/**
 * The checksums that members exchange with those of the previous release.
 */
final class OlderVersionsTest {
    private static final MachineType<Long, byte[]> RECIPE =
            new MachineType<>("m", Codec.longs(), Codec.bytes(), "pando/map");
    private static final MemberId SELF = new MemberId(0, 1);
    private static final MemberId OLDER = new MemberId(0, 2);
    private boolean hasDiverged;

    private static Packet.Checksums olderPacket(LongFunction<byte[]> results) {
        ResultChecksums checksums = new Instance<>(RECIPE).apply(1, 10, results).checksums;
        return checksums.reportAfter(0).toPackets("m", 1, true).get(0);
    }

    /** Runs a round in which a packet of the older member arrives. */
    private void compare(Instance<?> own, Packet.Checksums packet) {
        MachineComparison comparison = new MachineComparison(own.checksums, 1, new LogThrottle(new ManualLoop()));
        comparison.receive(OLDER, packet);
        comparison.takeUnsent(OLDER);
        comparison.compare(SELF, (peer, index) -> hasDiverged = true);
    }

    @Test
    void theChecksumsOfRecipesNeverChange() {
        Instance<byte[]> instance = new Instance<>(RECIPE)
                .apply(7, 7, index -> "more than eight bytes".getBytes(UTF_8))
                .apply(9, 9, index -> null);

        assertThat(instance.packetsAfter(0).get(0).checkpoints())
                .containsExactly(
                        new Packet.Checkpoint(7, 0x29F8387078FE387L, 0x29F8387078FE387L),
                        new Packet.Checkpoint(9, 0x846BA898023AD881L, 0x870B2C1F09CABC08L));
    }

    @Test
    void recipesAreCompared() {
        Instance<byte[]> own = new Instance<>(RECIPE).apply(1, 10, index -> new byte[1]);

        compare(own, olderPacket(index -> new byte[2]));

        assertThat(hasDiverged).isTrue();
    }

    @Test
    void theSuffixThatThePreviousReleaseAppendsToANameIsIgnored() {
        Packet.Checksums packet = new Packet.Checksums("m\0", 1, true, List.of());

        assertThat(ChecksumReport.machineOf(packet)).isEqualTo("m");
    }
}
