package dev.pando.sqlite.internal.sql;

import java.util.Set;

/** Names the <i>shadow tables</i>, in which FTS3, FTS5 and R*Tree keep a virtual table's data. */
public final class ShadowTables {
    /** What follows the virtual table's name, in upper case. */
    public static final Set<String> SUFFIXES = Set.of(
            "_CONFIG",
            "_CONTENT",
            "_DATA",
            "_DOCSIZE",
            "_IDX",
            "_NODE",
            "_PARENT",
            "_ROWID",
            "_SEGDIR",
            "_SEGMENTS",
            "_STAT");

    private ShadowTables() {}
}
