package dev.pando.applications;

final class SqliteTest extends ApplicationSuite {
    SqliteTest() {
        super(SqliteDialect.APPLICATION);
    }
}
