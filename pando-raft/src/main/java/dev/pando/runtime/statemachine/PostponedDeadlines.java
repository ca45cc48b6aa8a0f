package dev.pando.runtime.statemachine;

import dev.pando.internal.format.Postponement;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/** The deadlines that an operator has postponed. The state machine loop changes them; any thread may read them. */
final class PostponedDeadlines {
    /** By the index at which the deadline failed. They are few. Replaced on each change. */
    private volatile Map<Long, Accepted> byIndex = Map.of();

    /** @param timeMs the replicated time of the request's entry */
    private record Accepted(Postponement request, long timeMs) {}

    boolean contains(long index) {
        return byIndex.containsKey(index);
    }

    void add(Postponement request, long timeMs) {
        Map<Long, Accepted> changed = new TreeMap<>(byIndex);
        changed.put(request.index(), new Accepted(request, timeMs));
        byIndex = changed;
    }

    void withdraw(long index) {
        Map<Long, Accepted> changed = new TreeMap<>(byIndex);
        changed.remove(index);
        byIndex = changed;
    }

    /** Returns when a state machine's next deadline is due, for the entry at an index. */
    long dueMs(int machine, long index, long deadlineMs) {
        long dueMs = deadlineMs;
        for (Accepted each : byIndex.values()) {
            Postponement request = each.request();
            if (request.machine() == machine && request.index() <= index && deadlineMs <= request.deadlineMs()) {
                dueMs = Math.max(dueMs, each.timeMs() + request.delayMs());
            }
        }
        return dueMs;
    }

    /** Returns no bytes if there is no postponement, as below protocol level 4. */
    byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(byIndex.size() * (Postponement.BYTES + Long.BYTES));
        byIndex.values().forEach(each -> out.put(each.request().encode()).putLong(each.timeMs()));
        return out.array();
    }

    /** Adds the postponements up to the end of the stream. */
    void restore(DataInputStream in) throws IOException {
        for (byte[] next = in.readNBytes(Postponement.BYTES);
                next.length > 0;
                next = in.readNBytes(Postponement.BYTES)) {
            Postponement request = Postponement.decode(ByteBuffer.wrap(next));
            if (request == null) {
                throw new IOException("The snapshot has an invalid record of a postponed deadline.");
            }
            add(request, in.readLong());
        }
    }
}
