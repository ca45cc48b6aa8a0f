package dev.pando.runtime.statemachine;

import dev.pando.CommandContext;
import dev.pando.MachineType;
import dev.pando.StateMachine;
import dev.pando.runtime.context.MachineRegistry;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * A built-in state machine that holds the indexes of the entries that an operator has skipped, so that they are part of
 * snapshots. {@link SkipApplier} decides whether a skip request adds one. Runs on the state machine loop.
 */
final class SkipRegistry implements StateMachine<Long, String> {
    static final MachineType<Long, String> TYPE = MachineRegistry.SKIP_COMMANDS;

    /** The indexes of all skipped commands. They are few. Read by any thread. */
    private final SortedSet<Long> skipped = new ConcurrentSkipListSet<>();

    boolean isSkipped(long index) {
        return !skipped.isEmpty() && skipped.contains(index);
    }

    void skip(long index) {
        skipped.add(index);
    }

    /** Withdraws a skip, because its request was itself skipped. */
    void withdraw(long index) {
        skipped.remove(index);
    }

    @Override
    public String apply(CommandContext context, Long index) {
        skip(index);
        return "skipped";
    }

    @Override
    public String query(Long index) {
        return skipped.contains(index) ? "skipped" : "";
    }

    @Override
    public Optional<View> view() {
        SortedSet<Long> copy = new TreeSet<>(skipped);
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

    /** Adds the snapshot's indexes. Those already known stay, because a skip is permanent. */
    @Override
    public void restore(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        for (int left = data.readInt(); left > 0; left--) {
            skipped.add(data.readLong());
        }
    }
}
