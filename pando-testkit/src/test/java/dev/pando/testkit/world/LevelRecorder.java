package dev.pando.testkit.world;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.MachineType;
import dev.pando.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.OptionalInt;

/** Records the protocol level of each command, and in parentheses that of the migration to version 1. */
class LevelRecorder implements StateMachine<String, String> {
    static final MachineType<String, String> SERVICE =
            new MachineType<>("levels", Codec.strings(), Codec.strings(), "service");

    private String levels = "";

    @Override
    public OptionalInt nextMigration() {
        return levels.contains("(") ? OptionalInt.empty() : OptionalInt.of(1);
    }

    @Override
    public void onDeadline(CommandContext context) {
        levels += "(" + context.protocolLevel() + ")";
    }

    @Override
    public String apply(CommandContext context, String unused) {
        levels += context.protocolLevel();
        return levels;
    }

    @Override
    public String query(String unused) {
        return levels;
    }

    @Override
    public void snapshot(OutputStream out) throws IOException {
        new DataOutputStream(out).writeUTF(levels);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        levels = new DataInputStream(in).readUTF();
    }
}
