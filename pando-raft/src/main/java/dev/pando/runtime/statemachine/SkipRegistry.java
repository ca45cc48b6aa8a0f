package dev.pando.runtime.statemachine;

import dev.pando.Codec;
import dev.pando.MachineType;
import dev.pando.StateMachine;
import dev.pando.internal.format.OperatorEntries;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * The indexes of the entries that an operator has skipped, which snapshots store like a state machine's state.
 * {@link SkipApplier} decides whether a skip request adds one. Runs on the state machine loop.
 */
final class SkipRegistry {
    /** The name and codecs of {@link OperatorEntries}. */
    static final MachineType<Long, String> TYPE =
            new MachineType<>(OperatorEntries.NAME, Codec.longs(), Codec.strings());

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

    StateMachine.View view() {
        SortedSet<Long> copy = new TreeSet<>(skipped);
        return out -> write(copy, out);
    }

    private static void write(SortedSet<Long> skipped, OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        data.writeInt(skipped.size());
        for (long index : skipped) {
            data.writeLong(index);
        }
    }

    /** Adds the snapshot's indexes. Those already known stay, because a skip is permanent. */
    void restore(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        for (int left = data.readInt(); left > 0; left--) {
            skipped.add(data.readLong());
        }
    }
}
