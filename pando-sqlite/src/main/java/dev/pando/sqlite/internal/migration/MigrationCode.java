package dev.pando.sqlite.internal.migration;

import java.sql.Connection;

/** What a migration does: a {@link Script}, or the application's own code. */
@FunctionalInterface
public interface MigrationCode {
    void run(Connection connection) throws Exception;
}
