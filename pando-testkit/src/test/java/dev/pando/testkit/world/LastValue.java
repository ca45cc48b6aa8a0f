package dev.pando.testkit.world;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.MachineType;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** A state machine that keeps its last command. */
public final class LastValue implements StateMachine<byte[], byte[]> {
    public static final MachineType<byte[], byte[]> TYPE = new MachineType<>("value", Codec.bytes(), Codec.bytes());
    public static final RaftOptions OPTIONS = Raft.options().machine(TYPE, LastValue::new);

    private byte[] value = {};

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
        value = command;
        return new byte[0];
    }

    @Override
    public void snapshot(OutputStream out) throws IOException {
        out.write(value);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        value = in.readAllBytes();
    }
}
