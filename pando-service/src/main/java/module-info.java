/** Replicated services whose commands and queries are records. */
@SuppressWarnings("module") // the stores and tools are built later
module dev.pando.service {
    requires static dev.pando.rocksdb;
    requires static transitive org.jspecify;
    requires transitive com.fasterxml.jackson.databind;
    requires transitive dev.pando;
    requires jdk.unsupported; // to create a declared error, whatever its constructor is

    exports dev.pando.service;
    exports dev.pando.service.agenda to
            dev.pando.jdbc,
            dev.pando.sqlite;
    exports dev.pando.service.store to
            dev.pando.http,
            dev.pando.jdbc,
            dev.pando.micrometer,
            dev.pando.sqlite;
    exports dev.pando.service.tools to
            dev.pando.http,
            dev.pando.micrometer;
    exports dev.pando.service.values to
            dev.pando.http,
            dev.pando.jdbc;

    opens dev.pando.service to
            com.fasterxml.jackson.databind;
    opens dev.pando.service.indexes to
            com.fasterxml.jackson.databind;
    opens dev.pando.service.rows to
            com.fasterxml.jackson.databind;
    opens dev.pando.service.tables to
            com.fasterxml.jackson.databind;
    opens dev.pando.service.values to
            com.fasterxml.jackson.databind;
    opens dev.pando.service.store to
            com.fasterxml.jackson.databind;
    opens dev.pando.service.tools to
            com.fasterxml.jackson.databind;
}
