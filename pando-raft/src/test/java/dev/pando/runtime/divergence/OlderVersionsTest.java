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
 * Versions before 0.5 do not say which codec they have, and judge by other rules. Results are compared with theirs only
 * where both are known to have the same encoding. The compatibility gate checks this with the released jars.
 */
final class OlderVersionsTest {
    private static final MachineType<Long, byte[]> RECIPE =
            new MachineType<>("m", Codec.longs(), Codec.bytes(), "pando/map");
    private static final MemberId SELF = new MemberId(0, 1);
    private static final MemberId OLDER = new MemberId(0, 2);
    private boolean hasDiverged;

    /** A recipe's packets are those that an older version sends for any codec. */
    private static Packet.Checksums olderPacket(LongFunction<byte[]> results) {
        ResultChecksums checksums = new Instance<>(RECIPE).apply(1, 10, results).checksums;
        return checksums.reportAfter(0).toPackets("m", 1, true, false).get(0);
    }

    /** Runs a round in which a packet of the older member arrives. */
    private MachineComparison compare(Instance<?> own, Packet.Checksums packet) {
        MachineComparison comparison = new MachineComparison(own.checksums, 1, new LogThrottle(new ManualLoop()));
        comparison.receive(OLDER, packet);
        comparison.takeUnsent(OLDER);
        comparison.compare(SELF, (peer, index) -> hasDiverged = true);
        return comparison;
    }

    private static String nameSentAgain(MachineComparison comparison) {
        comparison.resendTo(OLDER);
        return comparison.takeUnsent(OLDER).get(0).machine();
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

        MachineComparison comparison = compare(own, olderPacket(index -> new byte[2]));

        assertThat(hasDiverged).isTrue();
        assertThat(nameSentAgain(comparison)).isEqualTo("m");
    }

    @Test
    void longsAreComparedOnceAResultWasEqual() {
        Instance<Long> own = Instance.of(Codec.longs()).apply(1, 10, index -> index);

        MachineComparison comparison =
                compare(own, olderPacket(index -> Codec.longs().encode(Math.min(index, 5))));

        assertThat(hasDiverged).isTrue();
        assertThat(comparison.takeUnsent(OLDER))
                .singleElement()
                .matches(packet -> packet.machine().equals("m") && packet.isFromStart());
    }

    @Test
    void longsAreNotComparedWithAnotherCodec() {
        Instance<Long> own = Instance.of(Codec.longs()).apply(1, 10, index -> index == 1 ? null : index);

        MachineComparison comparison = compare(own, olderPacket(index -> index == 1 ? null : new byte[1]));

        assertThat(hasDiverged).isFalse();
        assertThat(comparison.isPartlyCompared()).isTrue();
        assertThat(nameSentAgain(comparison)).isNotEqualTo("m");
    }

    @Test
    void otherResultsAreNotCompared() {
        Instance<String> own = Instance.of(Codec.strings()).apply(1, 10, index -> index < 5 ? "a" : "b");

        MachineComparison comparison = compare(own, olderPacket(index -> "a".getBytes(UTF_8)));

        assertThat(hasDiverged).isFalse();
        assertThat(comparison.isPartlyCompared()).isTrue();
        assertThat(nameSentAgain(comparison)).isNotEqualTo("m");
    }

    @Test
    void theDetailsThatVersionFourSendsAreSkipped() {
        List<Packet.Checkpoint> rows = List.of(
                new Packet.Checkpoint(7, 1, 1),
                new Packet.Checkpoint(7, 2, 2),
                new Packet.Checkpoint(9, 3, 4),
                new Packet.Checkpoint(7, 5, 5),
                new Packet.Checkpoint(0, 6, 6));
        Packet.Checksums packet = new Packet.Checksums("m\0" + "0123456789abcdef02", 1, true, rows);

        assertThat(ChecksumReport.machineOf(packet)).isEqualTo("m");
        assertThat(ChecksumReport.of(packet).keys()).isEmpty();
        assertThat(ChecksumReport.of(packet).checkpoints()).map(Checkpoint::sum).containsExactly(1L, 4L);
    }
}
