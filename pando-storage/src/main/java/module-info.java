/** Durable storage for Pando: the write-ahead log, snapshots, the data directory and the disk abstraction. */
@SuppressWarnings("module") // the modules that packages are exported to are built later
module dev.pando.storage {
    requires static transitive org.jspecify;
    requires transitive dev.pando.core;
    requires org.slf4j;

    exports dev.pando.storage;
    exports dev.pando.storage.directory to
            dev.pando,
            dev.pando.jdbc,
            dev.pando.spring.boot,
            dev.pando.testkit;
    exports dev.pando.storage.offline to
            dev.pando,
            dev.pando.jdbc,
            dev.pando.testkit;
    exports dev.pando.storage.store to
            dev.pando,
            dev.pando.jdbc,
            dev.pando.spring.boot,
            dev.pando.testkit;
    exports dev.pando.storage.access to
            dev.pando;
    exports dev.pando.storage.ancestry to
            dev.pando,
            dev.pando.testkit;
    exports dev.pando.storage.permissions to
            dev.pando,
            dev.pando.jdbc;
    exports dev.pando.storage.snapshot to
            dev.pando,
            dev.pando.testkit;
    exports dev.pando.storage.host to
            dev.pando,
            dev.pando.testkit;
    exports dev.pando.storage.journal to
            dev.pando,
            dev.pando.testkit;
}
