package dev.pando.runtime.divergence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.MachineType;
import dev.pando.internal.evolution.ResultFormat;
import dev.pando.transport.Packet;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** The results of a state machine instance on one member. */
final class Instance<R> {
    final ResultChecksums checksums;

    private final ResultFormat<R> format;

    Instance(MachineType<?, R> type) {
        this.format = new ResultFormat<>(type);
        this.checksums = new ResultChecksums(type.name(), format);
    }

    static <R> Instance<R> of(Codec<R> results) {
        return of(results, 0);
    }

    static <R> Instance<R> of(Codec<R> results, int version) {
        return new Instance<>(new MachineType<>("m", Codec.longs(), results).withVersion(version));
    }

    /** @param results returns the result for an index, or null to reject the command */
    Instance<R> apply(long from, long to, LongFunction<@Nullable R> results) {
        for (long index = from; index <= to; index++) {
            R result = results.apply(index);
            if (result == null) {
                checksums.addRejection(index);
            } else {
                checksums.add(index, format.encode(result));
            }
        }
        return this;
    }

    List<Packet.Checksums> packetsAfter(long index) {
        List<Packet.Checksums> packets = checksums.reportAfter(index).toPackets("m", 1, index == 0);
        assertThat(packets).allMatch(packet -> packet.checkpoints().size() <= Packet.Checksums.MAX_CHECKPOINTS);
        return packets;
    }

    /** Returns this member's view after the first report of a peer. */
    PeerComparison compareWith(Instance<?> peer) {
        PeerComparison comparison = new PeerComparison(1);
        peer.packetsAfter(0).forEach(packet -> comparison.receive(ChecksumReport.of(packet)));
        comparison.compare(checksums);
        return comparison;
    }
}
