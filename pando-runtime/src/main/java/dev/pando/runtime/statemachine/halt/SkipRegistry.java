package dev.pando.runtime.statemachine.halt;

import dev.pando.Codec;
import dev.pando.MachineType;
import dev.pando.StateMachine;
import dev.pando.internal.format.OperatorEntries;
import dev.pando.internal.format.Postponement;
import dev.pando.runtime.statemachine.instance.PostponedDeadlines;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * The entries that an operator has skipped and the postponed deadlines, which snapshots store like a state machine's state.
 * {@code SkipApplier} decides whether a skip request adds one. Runs on the state machine loop.
 */
public final class SkipRegistry {
    /** The name and codecs of {@link OperatorEntries}. */
    public static final MachineType<byte[], String> TYPE =
            new MachineType<>(OperatorEntries.NAME, Codec.bytes(), Codec.strings());

    /** The indexes of all skipped commands. They are few. Read by any thread. */
    private final SortedSet<Long> skipped = new ConcurrentSkipListSet<>();

    private final PostponedDeadlines postponed = new PostponedDeadlines();

    public boolean isSkipped(long index) {
        return !skipped.isEmpty() && skipped.contains(index);
    }

    public boolean hasSkipAfter(long index) {
        return !skipped.tailSet(index + 1).isEmpty();
    }

    public PostponedDeadlines postponed() {
        return postponed;
    }

    /** Returns whether an earlier request has done what the payload of an operator entry asks for. */
    public boolean contains(ByteBuffer request) {
        long target = OperatorEntries.targetIndex(request);
        return Postponement.decode(request) == null ? isSkipped(target) : postponed.contains(target);
    }

    /** @param timeMs the replicated time of the request's entry */
    public void add(ByteBuffer request, long timeMs) {
        Postponement postponement = Postponement.decode(request);
        if (postponement == null) {
            skipped.add(OperatorEntries.skippedIndex(request));
        } else {
            postponed.add(postponement, timeMs);
        }
    }

    /** Withdraws a request, because it was itself skipped. */
    public void withdraw(ByteBuffer request) {
        long target = OperatorEntries.targetIndex(request);
        if (Postponement.decode(request) == null) {
            skipped.remove(target);
        } else {
            postponed.withdraw(target);
        }
    }

    public StateMachine.View view() {
        SortedSet<Long> copy = new TreeSet<>(skipped);
        byte[] postponements = postponed.encode();
        return out -> {
            write(copy, out);
            out.write(postponements);
        };
    }

    private static void write(SortedSet<Long> skipped, OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        data.writeInt(skipped.size());
        for (long index : skipped) {
            data.writeLong(index);
        }
    }

    /** Adds the snapshot's indexes. Those already known stay, because a skip is permanent. */
    public void restore(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        for (int left = data.readInt(); left > 0; left--) {
            skipped.add(data.readLong());
        }
        postponed.restore(data);
    }
}
