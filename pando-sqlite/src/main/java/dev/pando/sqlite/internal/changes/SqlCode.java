package dev.pando.sqlite.internal.changes;

/**
 * Describes the code that runs SQL on a member. A statement may give different results on members whose code differs.
 *
 * @param hasExtensions whether the application declares functions or collations, whose code cannot be compared
 */
public record SqlCode(String sqliteVersion, boolean hasExtensions) {
    /** Returns whether both members certainly compute the same results. */
    public boolean isSameAs(SqlCode other) {
        return equals(other) && !hasExtensions;
    }
}
