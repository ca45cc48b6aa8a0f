package dev.pando.sqlite.internal.changes;

/**
 * The code with which a member runs SQL.
 *
 * @param hasExtensions whether the application declares functions or collations
 */
public record SqlCode(String sqliteVersion, boolean hasExtensions) {
    /** Returns whether both members certainly compute the same results. */
    public boolean isSameAs(SqlCode other) {
        return equals(other) && !hasExtensions;
    }
}
