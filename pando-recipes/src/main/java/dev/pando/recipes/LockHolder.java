package dev.pando.recipes;

import dev.pando.recipes.table.ExpiringTable;
import dev.pando.recipes.wire.Wire;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * The holder of a lock.
 *
 * @param owner the label that the holder supplied
 * @param token the fencing token of this acquisition: at least 1, and higher than that of every earlier holder of
 *     the lock
 * @param expiresAtMs when the lease ends, in replicated time
 * @apiNote Application API.
 */
public record LockHolder(String owner, long token, long expiresAtMs) {
    static final ExpiringTable.ValueFormat<LockHolder> FORMAT = new ExpiringTable.ValueFormat<>() {
        @Override
        public long expiresAtMs(LockHolder holder) {
            return holder.expiresAtMs;
        }

        @Override
        public void write(LockHolder holder, DataOutput out) throws IOException {
            Wire.writeText(out, holder.owner);
            Wire.writeNumber(out, holder.token);
            Wire.writeNumber(out, holder.expiresAtMs);
        }

        @Override
        public LockHolder read(DataInput in) throws IOException {
            return new LockHolder(Wire.readText(in), Wire.readNumber(in), Wire.readNumber(in));
        }
    };
}
