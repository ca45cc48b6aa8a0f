package dev.pando.testkit.disaster;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.MachineType;
import dev.pando.StateMachine;
import dev.pando.core.membership.ClusterId;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.function.Supplier;

/** A state machine that keeps the numbers of all writes. Each response shows all of them, and who has served it. */
final class WriteSet implements StateMachine<Long, WriteSet.Response> {
    static final MachineType<Long, Response> TYPE = new MachineType<>("writes", Codec.longs(), new ResponseCodec());

    private final int machine;
    private final Supplier<ClusterId> storedCluster;
    private ClusterId cluster = ClusterId.UNKNOWN;
    private BitSet writes = new BitSet();

    /** @param machine the number of the machine that has computed the response */
    record Response(int machine, ClusterId cluster, BitSet writes) {}

    WriteSet(int machine, Supplier<ClusterId> storedCluster) {
        this.machine = machine;
        this.storedCluster = storedCluster;
    }

    @Override
    public Response apply(CommandContext context, Long write) {
        writes.set(write.intValue());
        return query(write);
    }

    @Override
    public Response query(Long ignored) {
        if (cluster.equals(ClusterId.UNKNOWN)) {
            cluster = storedCluster.get();
        }
        return new Response(machine, cluster, (BitSet) writes.clone());
    }

    @Override
    public void snapshot(OutputStream out) throws IOException {
        out.write(writes.toByteArray());
    }

    @Override
    public void restore(InputStream in) throws IOException {
        writes = BitSet.valueOf(in.readAllBytes());
    }

    private static final class ResponseCodec implements Codec<Response> {
        @Override
        public byte[] encode(Response response) {
            byte[] bits = response.writes().toByteArray();
            return ByteBuffer.allocate(Integer.BYTES + 2 * Long.BYTES + bits.length)
                    .putInt(response.machine())
                    .putLong(response.cluster().high())
                    .putLong(response.cluster().low())
                    .put(bits)
                    .array();
        }

        @Override
        public Response decode(byte[] bytes) {
            ByteBuffer in = ByteBuffer.wrap(bytes);
            return new Response(in.getInt(), new ClusterId(in.getLong(), in.getLong()), BitSet.valueOf(in));
        }

        /** Responses differ between members on purpose. */
        @Override
        public long resultChecksum(byte[] encoded) {
            return 0;
        }
    }
}
