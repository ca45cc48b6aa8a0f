package dev.pando.recipes;

import dev.pando.recipes.wire.Wire;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;

/**
 * A held lock and the callers that wait for it.
 *
 * @param waiting the number of queued callers
 * @param waiters the owners of the first of them, in the order in which they will be served. At most 100, and fewer
 *     if their labels are very long
 * @apiNote Application API.
 */
public record LockStatus(String name, LockHolder holder, int waiting, List<String> waiters) {
    public LockStatus {
        waiters = List.copyOf(waiters);
    }

    void write(DataOutput out) throws IOException {
        Wire.writeText(out, name);
        LockHolder.FORMAT.write(holder, out);
        out.writeInt(waiting);
        Wire.writeList(out, waiters, (owner, target) -> Wire.writeText(target, owner));
    }

    static LockStatus read(DataInput in) throws IOException {
        String name = Wire.readText(in);
        LockHolder holder = LockHolder.FORMAT.read(in);
        int waiting = in.readInt();
        List<String> waiters = Wire.readList(in, Wire::readText);
        return new LockStatus(name, holder, waiting, waiters);
    }
}
