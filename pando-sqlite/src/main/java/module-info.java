/** A store that keeps the state of a service in SQLite. */
@SuppressWarnings("module") // the driver is built after this module
module dev.pando.sqlite {
    requires static transitive org.jspecify;
    requires transitive dev.pando.service;
    requires transitive java.sql;
    requires transitive org.xerial.sqlitejdbc;
    requires org.slf4j;

    exports dev.pando.sqlite;
    exports dev.pando.sqlite.internal.changes to
            dev.pando.jdbc;
    exports dev.pando.sqlite.internal.connection to
            dev.pando.jdbc;
    exports dev.pando.sqlite.internal.files to
            dev.pando.jdbc;
    exports dev.pando.sqlite.internal.jdbc to
            dev.pando.jdbc;
    exports dev.pando.sqlite.internal.sql to
            dev.pando.jdbc;
    exports dev.pando.sqlite.internal.transactional to
            dev.pando.jdbc;
    exports dev.pando.sqlite.internal.transactional.engine to
            dev.pando.jdbc;
}
