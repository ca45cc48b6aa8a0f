/** A JDBC driver whose SQLite database is replicated by a member in the application's process. */
@SuppressWarnings({"requires-automatic", "module"
}) // Flyway and Spring have no module descriptors, and the starter is built later
module dev.pando.jdbc {
    requires static flyway.core;
    requires static spring.beans;
    requires static spring.context;
    requires static spring.core;
    requires static transitive org.jspecify;
    requires transitive java.sql;
    requires transitive dev.pando.service;
    requires transitive org.xerial.sqlitejdbc;
    requires dev.pando.core;
    requires dev.pando.sqlite;
    requires org.slf4j;

    exports dev.pando.jdbc;
    exports dev.pando.jdbc.internal.member to
            dev.pando.spring.boot;

    opens dev.pando.jdbc.internal.tools;
    opens dev.pando.jdbc.internal.store to
            com.fasterxml.jackson.databind,
            dev.pando.service;

    provides java.sql.Driver with
            dev.pando.jdbc.PandoDriver;
}
