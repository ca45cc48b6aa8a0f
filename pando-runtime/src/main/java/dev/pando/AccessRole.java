package dev.pando;

import java.util.Locale;
import java.util.Objects;

/**
 * What a caller may do. Each role includes the roles before it.
 *
 * @apiNote Application API.
 */
public enum AccessRole {
    /** May see status, members and metrics, but no data. */
    MONITOR,
    /** May run queries and watches. */
    READ,
    /** May submit commands. */
    WRITE,
    /** May run admin operations, such as removing a member, deleting a group or changing a quota. */
    ADMIN;

    /** Returns whether a holder of this role may do what needs the other role. */
    public boolean includes(AccessRole other) {
        return compareTo(Objects.requireNonNull(other, "other")) >= 0;
    }

    /** Returns the name as an access file spells it. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
