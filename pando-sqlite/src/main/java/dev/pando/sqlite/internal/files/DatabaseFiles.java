package dev.pando.sqlite.internal.files;

import dev.pando.MachineContext;
import dev.pando.sqlite.internal.connection.Link;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Names the database files in a service's directory, and checks them while a store of either mode opens. */
public final class DatabaseFiles {
    public static final String DATA = "data.db";

    /** A scratch database on which a member tries the migrations. It is part of no checkpoint. */
    public static final String PREVIEW = "preview.db";

    private DatabaseFiles() {}

    /** Throws if the directory has files but no database, or if the application has changed the files. */
    public static void requireOwnFiles(MachineContext context) {
        String[] names = Objects.requireNonNullElse(context.directory().toFile().list(), new String[0]);
        if (names.length > 0 && !List.of(names).contains(DATA)) {
            throw new IllegalArgumentException("The directory has no " + DATA + ". Give the database that name.");
        }
        if (context.changesToCheckpoint().filter(changed -> !changed.isEmpty()).isPresent()) {
            throw new IllegalStateException("The factory has changed the database before Pando opened it. Other members"
                    + " lack that change, so make it in Sqlite.migration() instead.");
        }
    }

    /** Returns the columns that an imported database lacks, each as {@code table.column}. */
    public static List<String> missingColumns(Link declared, Link imported) {
        String sql = "SELECT lower(t.name || '.' || c.name) FROM sqlite_schema t, pragma_table_xinfo(t.name) c"
                + " WHERE t.type = 'table'";
        List<String> missing = new ArrayList<>(declared.query(sql, row -> row.getString(1)));
        missing.removeAll(imported.query(sql, row -> row.getString(1)));
        return missing;
    }
}
