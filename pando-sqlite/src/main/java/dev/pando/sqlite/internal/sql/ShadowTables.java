package dev.pando.sqlite.internal.sql;

import java.util.List;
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

    private static final Set<String> OF_FTS5 = Set.of("_CONFIG", "_CONTENT", "_DATA", "_DOCSIZE", "_IDX");
    private static final Set<String> OF_FTS3 = Set.of("_CONTENT", "_DOCSIZE", "_SEGDIR", "_SEGMENTS", "_STAT");
    private static final Set<String> OF_RTREE = Set.of("_NODE", "_PARENT", "_ROWID");

    private ShadowTables() {}

    /** Returns the suffixes of the shadow tables that a {@code CREATE VIRTUAL TABLE} statement creates. */
    public static Set<String> suffixesOf(String definition) {
        List<String> tokens = SqlText.statements(definition).get(0);
        return switch (SqlText.nameOf(tokens.get(tokens.indexOf("USING") + 1).replace('\'', '"'))) {
            case "FTS5" -> OF_FTS5;
            case "FTS3", "FTS4" -> OF_FTS3;
            case "RTREE", "RTREE_I32" -> OF_RTREE;
            default -> Set.of();
        };
    }
}
