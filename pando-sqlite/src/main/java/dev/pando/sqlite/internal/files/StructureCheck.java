package dev.pando.sqlite.internal.files;

import dev.pando.sqlite.internal.connection.Fault;
import dev.pando.sqlite.internal.connection.Link;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/**
 * Verifies the structure of a checkpoint's file, because SQLite has no checksums. Runs in the checkpoint's task.
 *
 * <p>SQLite checks all B-trees first. It then evaluates generated columns, and checks types, constraints and virtual
 * tables. Ordinary SQL can make that second part fail, equally on every member, so its findings are no corruption.
 */
final class StructureCheck {
    private static final int STEPS_PER_INTERRUPT_CHECK = 10_000;

    /** How the findings begin that no SQL can cause. */
    private static final List<String> STRUCTURAL =
            List.of("*** in database", "wrong # of entries in index", "row not in PRIMARY KEY order");

    /** The scope of a check of the whole file that stops at its first finding. */
    private static final String FIRST_FINDING = "1";

    private StructureCheck() {}

    static void verify(Link copy) throws SQLException {
        copy.interruptWhen(STEPS_PER_INTERRUPT_CHECK, Thread.currentThread()::isInterrupted);
        copy.set("ignore_check_constraints = ON");
        boolean hasRun = check(copy, FIRST_FINDING);
        if (hasRun) {
            return;
        }
        // One table that SQLite cannot open keeps it from checking any other.
        String sql = "SELECT quote(name) FROM sqlite_schema WHERE type = 'table' AND rootpage > 0";
        for (String table : copy.query(sql, row -> row.getString(1))) {
            check(copy, table);
        }
    }

    /**
     * Throws if SQLite's first finding is structural.
     *
     * @param scope a quoted table name, or a limit on the findings in the whole file
     * @return false if the schema or the data has made the check fail
     */
    private static boolean check(Link copy, String scope) {
        try (Statement statement = copy.connection.createStatement();
                ResultSet findings = statement.executeQuery("PRAGMA quick_check(" + scope + ")")) {
            String finding = findings.getString(1);
            if (STRUCTURAL.stream().anyMatch(finding::startsWith)) {
                throw copy.links.corruption(new SQLException(finding));
            }
            return true;
        } catch (SQLException e) {
            if (Fault.of(e).isOfMember()) {
                throw copy.links.failure(e);
            }
            return false;
        }
    }
}
