package dev.pando.campaigns.disaster;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.MachineType;
import dev.pando.StateMachine;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * A state machine that throws at every command, which makes Pando halt it. The simulated operator then has a command to
 * skip, or a state machine to retire.
 */
final class FailingMachine implements StateMachine<Long, Long> {
    static final MachineType<Long, Long> TYPE = new MachineType<>("failing", Codec.longs(), Codec.longs());

    @Override
    public Long apply(CommandContext context, Long command) {
        throw new IllegalStateException("Injected: a poison command.");
    }

    @Override
    public void snapshot(OutputStream out) {}

    @Override
    public void restore(InputStream in) {}
}
