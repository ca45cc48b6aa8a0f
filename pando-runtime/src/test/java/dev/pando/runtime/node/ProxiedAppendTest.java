package dev.pando.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Codec;
import dev.pando.MachineHaltedException;
import dev.pando.MachineType;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.internal.command.CommandOutcome;
import dev.pando.transport.Packet;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ProxiedAppendTest {
    private static final MachineType<String, String> TYPE =
            new MachineType<>("a", Codec.strings(), Codec.strings(), "b");
    private static final byte[] NOT_DONE = CommandOutcome.<String>notDone("No.").encode(Codec.strings());

    private final ProxiedAppend command = new ProxiedAppend(1, 1, 1, TYPE, List.of(new byte[1]));
    private final ProxiedAppend raw = new ProxiedAppend(1, 1, 1, null, List.of(new byte[1], new byte[1]));

    private static void assertFails(ProxiedAppend append, Class<? extends Throwable> type, byte[]... outcomes) {
        append.applied(new Packet.CommandResults(1, 1, List.of(outcomes)));
        assertThat(append.isComplete()).isTrue();
        append.succeed();
        assertThatThrownBy(append.result()::join).hasCauseInstanceOf(type);
    }

    @Test
    void aCommandStatesItsTarget() {
        assertThat(((Packet.Append) command.packets(100).get(0)).target()).isEqualTo(new Packet.MachineRef("a", "b"));
    }

    @Test
    void aHaltedCommandFailsAsSuch() {
        assertFails(command, MachineHaltedException.class, CommandOutcome.encodeHalted(7, "It has halted."));
    }

    @Test
    void rejectedPayloadsAreNotDone() {
        assertFails(raw, NotDoneException.class, NOT_DONE, NOT_DONE);
    }

    @Test
    void aPartlyRejectedAppendIsNotCalledNotDone() {
        raw.appended(new Packet.Appended(1, 2, 1, 9, 1));
        assertFails(raw, OutcomeUnknownException.class, NOT_DONE);
    }
}
