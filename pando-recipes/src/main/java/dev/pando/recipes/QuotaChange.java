package dev.pando.recipes;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * A command that changes a recipe's size limit, its {@link Quota}. A recipe stores a default quota, and an explicit one
 * that overrides the default. Needs protocol level 3.
 *
 * @param isDefault whether it changes the default quota, and not the explicit one
 * @param bytes the quota, or {@link #UNSET}
 */
record QuotaChange(boolean isDefault, long bytes) {
    static final long UNSET = -1;

    /** The command type in every recipe's format. */
    static final char TYPE = 'Q';

    void write(DataOutput out) throws IOException {
        out.writeByte(TYPE);
        out.writeBoolean(isDefault);
        out.writeLong(bytes);
    }

    /** Reads what follows the type. */
    static QuotaChange read(DataInput in) throws IOException {
        return new QuotaChange(in.readBoolean(), in.readLong());
    }
}
