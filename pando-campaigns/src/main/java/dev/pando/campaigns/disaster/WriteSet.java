package dev.pando.campaigns.disaster;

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

/**
 * The state machine of the fleet simulation. Each write is a unique number, and the state is the set of all numbers
 * written. Every response contains the whole set, and names the machine and the cluster that have computed it.
 * {@link ResponseChecks} can therefore tell from one response whether a write is lost, or the wrong cluster has served.
 */
final class WriteSet implements StateMachine<Long, WriteSet.Response> {
    static final MachineType<Long, Response> TYPE = new MachineType<>("writes", Codec.longs(), new ResponseCodec());

    /** The argument of a read. Its value is ignored. */
    static final long QUERY = 0;

    private final int machine;

    /**
     * Reads the cluster id from disk. It is called late, because a joining replica does not know its cluster at first.
     */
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
            int machine = in.getInt();
            long clusterHigh = in.getLong();
            long clusterLow = in.getLong();
            return new Response(machine, new ClusterId(clusterHigh, clusterLow), BitSet.valueOf(in));
        }

        /**
         * Returns a constant. Responses differ between members on purpose, and Pando must not take that for divergence.
         */
        @Override
        public long resultChecksum(byte[] encoded) {
            return 0;
        }
    }
}
