/** The Raft core: a deterministic state machine without threads, clocks, files or sockets. */
@SuppressWarnings("module") // the modules named in exports are built later
module dev.pando.core {
    requires static transitive org.jspecify;

    exports dev.pando.core.encoding to
            dev.pando,
            dev.pando.http,
            dev.pando.service,
            dev.pando.sqlite,
            dev.pando.storage,
            dev.pando.transport;
    exports dev.pando.core.membership;
    exports dev.pando.core to
            dev.pando,
            dev.pando.jdbc,
            dev.pando.spring.boot,
            dev.pando.storage,
            dev.pando.testkit,
            dev.pando.transport;
    exports dev.pando.core.configuration to
            dev.pando,
            dev.pando.http,
            dev.pando.jdbc,
            dev.pando.micrometer,
            dev.pando.service,
            dev.pando.spring.boot,
            dev.pando.storage,
            dev.pando.testkit,
            dev.pando.transport;
    exports dev.pando.core.entry to
            dev.pando,
            dev.pando.http,
            dev.pando.jdbc,
            dev.pando.spring.boot,
            dev.pando.storage,
            dev.pando.testkit,
            dev.pando.transport;
    exports dev.pando.core.message to
            dev.pando,
            dev.pando.jdbc,
            dev.pando.spring.boot,
            dev.pando.storage,
            dev.pando.testkit,
            dev.pando.transport;
    exports dev.pando.core.feature to
            dev.pando,
            dev.pando.http,
            dev.pando.jdbc,
            dev.pando.service,
            dev.pando.sqlite,
            dev.pando.storage,
            dev.pando.testkit;
}
