package dev.pando.recipes.quota;

import dev.pando.Usage;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * A command that changes a recipe's size limit, its {@code Quota}. A recipe stores a default quota, and an explicit one
 * that overrides the default. Needs protocol level 3.
 *
 * <p>This command needs the admin role on everything, even if it lowers the quota. To let a team lower its own quota
 * safely, each recipe would have to store the operator's limit beside the team's.
 *
 * @param isDefault whether it changes the default quota, and not the explicit one
 * @param bytes the quota, or {@link #UNSET}
 */
public record QuotaChange(boolean isDefault, long bytes) {
    public static final long UNSET = -1;

    /** The command type in every recipe's format. */
    public static final char TYPE = 'Q';

    /** Names the change for the audit log. */
    public String describe() {
        String subject = isDefault ? "default quota" : "quota";
        if (bytes < 0) {
            return "reset " + subject;
        }
        return "set " + subject + " to " + (bytes == Usage.UNLIMITED ? "unlimited" : bytes + " bytes");
    }

    public void write(DataOutput out) throws IOException {
        out.writeByte(TYPE);
        out.writeBoolean(isDefault);
        out.writeLong(bytes);
    }

    /** Reads what follows the type. */
    public static QuotaChange read(DataInput in) throws IOException {
        return new QuotaChange(in.readBoolean(), in.readLong());
    }
}
