package dev.pando.campaigns.recovery;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.MachineType;
import dev.pando.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.BitSet;

/** A state machine that holds the ids of all writes, so that one read shows which are missing. */
final class IdSet implements StateMachine<Long, byte[]> {
    static final MachineType<Long, byte[]> DATA = new MachineType<>("ids", Codec.longs(), Codec.bytes());

    /** A second instance, which the operator may retire. */
    static final MachineType<Long, byte[]> SPARE = new MachineType<>("spare", Codec.longs(), Codec.bytes());

    /** The command that halts the state machine. */
    static final long POISON = -1;

    /** The argument of a read. Its value is ignored. */
    static final long QUERY = 0;

    private BitSet ids = new BitSet();

    /** Returns the command's log index. */
    @Override
    public byte[] apply(CommandContext context, Long id) {
        if (id == POISON) {
            throw new IllegalStateException("The command is poison.");
        }
        ids.set(id.intValue());
        return Codec.longs().encode(context.index());
    }

    @Override
    public byte[] query(Long ignored) {
        return ids.toByteArray();
    }

    @Override
    public void snapshot(OutputStream out) throws IOException {
        out.write(ids.toByteArray());
    }

    @Override
    public void restore(InputStream in) throws IOException {
        ids = BitSet.valueOf(in.readAllBytes());
    }
}
