/** A store that keeps the state of a service in SQLite. */
module dev.pando.sqlite {
    requires static transitive org.jspecify;
    requires transitive dev.pando.service;
    requires transitive java.sql;
    requires transitive org.xerial.sqlitejdbc;
    requires org.slf4j;

    exports dev.pando.sqlite;
}
