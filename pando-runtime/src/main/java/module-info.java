/** A Raft replicated log and state machines. A cluster starts with one member and grows as others join. */
@SuppressWarnings("module") // the testkit and the HTTP server are built later
module dev.pando {
    requires static com.fasterxml.jackson.databind;
    requires static java.management;
    requires static jdk.jfr;
    requires static tools.jackson.databind;
    requires static transitive org.jspecify;
    requires transitive dev.pando.core;
    requires transitive dev.pando.storage;
    requires transitive dev.pando.transport;
    requires org.slf4j;

    exports dev.pando;
    exports dev.pando.json;
    exports dev.pando.access to
            dev.pando.http,
            dev.pando.jdbc,
            dev.pando.testkit;
    exports dev.pando.archive to
            dev.pando.jdbc,
            dev.pando.testkit;
    exports dev.pando.backup to
            dev.pando.jdbc,
            dev.pando.testkit;
    exports dev.pando.client to
            dev.pando.testkit;
    exports dev.pando.client.connection to
            dev.pando.testkit;
    exports dev.pando.client.groups to
            dev.pando.testkit;
    exports dev.pando.client.hosts to
            dev.pando.testkit;
    exports dev.pando.client.tail to
            dev.pando.testkit;
    exports dev.pando.host.fleet.metadata to
            dev.pando.testkit;
    exports dev.pando.host.fleet.placement to
            dev.pando.testkit;
    exports dev.pando.host.fleet.protocol to
            dev.pando.testkit;
    exports dev.pando.host.fleet.survey to
            dev.pando.testkit;
    exports dev.pando.internal to
            dev.pando.http,
            dev.pando.testkit;
    exports dev.pando.internal.argument to
            dev.pando.http,
            dev.pando.jdbc,
            dev.pando.testkit;
    exports dev.pando.internal.call to
            dev.pando.testkit;
    exports dev.pando.internal.command to
            dev.pando.http,
            dev.pando.jdbc,
            dev.pando.testkit;
    exports dev.pando.internal.descent to
            dev.pando.testkit;
    exports dev.pando.internal.evolution to
            dev.pando.testkit,
            dev.pando.service;
    exports dev.pando.internal.format to
            dev.pando.http,
            dev.pando.jdbc,
            dev.pando.micrometer,
            dev.pando.service,
            dev.pando.testkit;
    exports dev.pando.internal.limit to
            dev.pando.http,
            dev.pando.jdbc,
            dev.pando.service,
            dev.pando.sqlite,
            dev.pando.testkit;
    exports dev.pando.internal.loop to
            dev.pando.testkit;
    exports dev.pando.internal.service to
            dev.pando.http,
            dev.pando.jdbc,
            dev.pando.spring.boot,
            dev.pando.rocksdb,
            dev.pando.sqlite,
            dev.pando.service,
            dev.pando.testkit;
    exports dev.pando.host.mux to
            dev.pando.testkit;
    exports dev.pando.runtime.statemachine.instance to
            dev.pando.jdbc;
    exports dev.pando.runtime.statemachine.offline to
            dev.pando.jdbc;
    exports dev.pando.runtime.bootstrap to
            dev.pando.jdbc,
            dev.pando.testkit;
    exports dev.pando.runtime.offline to
            dev.pando.testkit;
    exports dev.pando.runtime.env to
            dev.pando.testkit;
    exports dev.pando.host.runtime to
            dev.pando.testkit;
    exports dev.pando.runtime.repair to
            dev.pando.testkit;
    exports dev.pando.runtime.archive to
            dev.pando.testkit;
    exports dev.pando.runtime.local to
            dev.pando.testkit;

    uses dev.pando.ArchiveStore.Provider;
}
