package dev.pando.runtime.statemachine;

import dev.pando.CommandContext;
import dev.pando.MachineType;
import dev.pando.StateMachine;
import dev.pando.core.entry.LogEntry;
import dev.pando.runtime.context.MachineRegistry;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A built-in state machine that records which commands an operator has skipped. It runs on every member that has state
 * machines. Its command is the index of the command to skip. That skip request comes later in the log than the failed
 * command, so {@link HaltController} scans ahead for it while the state machines are halted. Runs on the state machine
 * loop.
 */
public final class SkipRegistry implements StateMachine<Long, String> {
    public static final MachineType<Long, String> TYPE = MachineRegistry.SKIP_COMMANDS;

    /** The indexes of all skipped commands. They are few and never removed. */
    private final TreeSet<Long> skipped = new TreeSet<>();

    /** Returns whether an entry is a request to skip the command at {@code index}. */
    static boolean isSkipRequest(LogEntry entry, long index) {
        return entry.machine() == TYPE.id()
                && entry.payloadLength() == Long.BYTES
                && TYPE.commands().decode(entry.payload()) == index;
    }

    SortedSet<Long> skipped() {
        return new TreeSet<>(skipped);
    }

    boolean isSkipped(long index) {
        return !skipped.isEmpty() && skipped.contains(index);
    }

    void skip(long index) {
        skipped.add(index);
    }

    /** Fails if this member applied the command: its state has diverged from members that skipped it. */
    @Override
    public String apply(CommandContext context, Long index) {
        if (!skipped.contains(index)) {
            throw new IllegalStateException(
                    "Entry " + index + " was to be skipped on all members, but this member has already applied it."
                            + " If other members skipped it, this member's state has diverged: replace it with a new"
                            + " member. If all members halt here, none of them skipped it: skip the entry at"
                            + " which they are halted.");
        }
        return "skipped";
    }

    @Override
    public String query(Long index) {
        return skipped.contains(index) ? "skipped" : "";
    }

    @Override
    public Optional<View> view() {
        SortedSet<Long> copy = skipped();
        return Optional.of(out -> write(copy, out));
    }

    @Override
    public void snapshot(OutputStream out) throws IOException {
        write(skipped, out);
    }

    private static void write(SortedSet<Long> skipped, OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        data.writeInt(skipped.size());
        for (long index : skipped) {
            data.writeLong(index);
        }
    }

    @Override
    public void restore(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        skipped.clear();
        for (int left = data.readInt(); left > 0; left--) {
            skipped.add(data.readLong());
        }
    }
}
