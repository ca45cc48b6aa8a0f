package dev.pando.sqlite.internal.transactional;

import dev.pando.sqlite.internal.connection.Fault;
import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.connection.Links;
import dev.pando.sqlite.internal.sql.SqlRules;
import dev.pando.sqlite.internal.sql.SqlText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;

/**
 * Prepares a database file that another application or store has written, before a transactional store opens it. Runs
 * on the thread that opens the store.
 */
final class ImportedFile {
    private static final String TABLES = "SELECT name FROM pragma_table_list WHERE schema = 'main' AND NOT wr"
            + " AND type IN ('table', 'shadow') AND name NOT GLOB 'sqlite_*'";

    private record Range(long first, long last) {}

    private ImportedFile() {}

    /** Turns on {@code auto_vacuum}, for which SQLite must rewrite a file. Equal files give equal results. */
    static void prepare(Links links, Path file) {
        if (file.toFile().length() == 0) {
            return;
        }
        try (Link imported = links.openForWriting(file)) {
            if (!isOfPando(imported)) {
                MissingNames.requireNone(imported);
                SecureDelete.objectionTo(imported).ifPresent(objection -> {
                    throw new IllegalArgumentException(objection);
                });
            }
        }
        Path copy = Path.of(file + "-vacuum");
        try {
            Files.deleteIfExists(copy);
            boolean isRewritten = rewrite(links, file, copy);
            if (isRewritten) {
                Files.move(copy, file, StandardCopyOption.REPLACE_EXISTING);
            }
            Files.deleteIfExists(copy);
        } catch (IOException e) {
            throw new UncheckedIOException("Could not rewrite " + file + " with auto_vacuum.", e);
        }
    }

    /**
     * Writes a copy with {@code auto_vacuum} if the file needs one, and returns whether the copy may replace the file.
     * A plain {@code VACUUM} renumbers rows. {@code VACUUM INTO} does not, but SQLite makes no promise of that, so this
     * method compares the ranges of the row ids. If SQLite cannot rewrite a database, its file never shrinks.
     */
    private static boolean rewrite(Links links, Path file, Path copy) {
        Map<String, Range> rowIds;
        try (Link source = links.openForWriting(file)) {
            boolean shrinks = source.count("PRAGMA auto_vacuum") != 0;
            if (shrinks && isOfPando(source)) {
                return false; // a checkpoint
            }
            rowIds = rowIdsOf(source);
            if (shrinks) {
                return false;
            }
            source.set("synchronous = OFF");
            source.set("auto_vacuum = FULL");
            source.execute("VACUUM INTO ?", copy.toUri().toASCIIString());
            source.set("journal_mode = DELETE"); // no log of the old file may remain beside the new one
        } catch (SQLException e) {
            if (Fault.of(e).isOfMember()) {
                throw links.failure(e);
            }
            return false; // for example, release 0.6 has imported an index whose collation is missing
        }
        try (Link rewritten = links.openCopy(copy)) {
            return rowIdsOf(rewritten).equals(rowIds);
        }
    }

    private static boolean isOfPando(Link link) {
        return link.count("SELECT count(*) FROM sqlite_schema WHERE name = 'pando_records'") > 0;
    }

    private static Map<String, Range> rowIdsOf(Link link) {
        Map<String, Range> ranges = new HashMap<>();
        for (String table : link.query(TABLES, row -> row.getString(1))) {
            String from = " FROM " + SqlText.quote(table) + " NOT INDEXED";
            Range range = new Range(link.count("SELECT min(_rowid_)" + from), link.count("SELECT max(_rowid_)" + from));
            if (range.last == Long.MAX_VALUE) {
                throw new IllegalArgumentException(SqlRules.highestRowId(table));
            }
            ranges.put(table, range);
        }
        return ranges;
    }
}
