package dev.pando.core.membership;

import org.jspecify.annotations.Nullable;

/**
 * The identity of a cluster: 128 bits that its first member generates. Every connection checks it, so members of
 * different clusters never exchange Raft messages.
 *
 * @param high the upper 64 bits
 * @param low the lower 64 bits
 * @apiNote Application API.
 */
public record ClusterId(long high, long low) {

    /** The placeholder that a joining member uses until it learns the id. No cluster has it. */
    public static final ClusterId UNKNOWN = new ClusterId(0, 0);

    /** Parses the 32 hexadecimal digits that {@link #toString} returns. */
    public static ClusterId parse(String hex) {
        return new ClusterId(Hex128.high(hex), Hex128.low(hex));
    }

    /** Written out because a record's own method generates classes at its first call, which delays a client's start. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ClusterId id && high == id.high && low == id.low;
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(high) + Long.hashCode(low);
    }

    /** All 32 hexadecimal digits. */
    @Override
    public String toString() {
        return Hex128.format(high, low);
    }
}
