/** Networking for Pando: packets, their wire encoding, the handshake, and the transport that carries them. */
@SuppressWarnings("module") // the modules named in exports are built later
module dev.pando.transport {
    requires static transitive org.jspecify;
    requires transitive dev.pando.core;
    requires org.slf4j;

    exports dev.pando.transport;
    exports dev.pando.transport.spi;
    exports dev.pando.transport.retry to
            dev.pando,
            dev.pando.jdbc,
            dev.pando.testkit;
    exports dev.pando.transport.tcp to
            dev.pando,
            dev.pando.http,
            dev.pando.jdbc,
            dev.pando.testkit;
    exports dev.pando.transport.codec to
            dev.pando,
            dev.pando.testkit;
    exports dev.pando.transport.tls to
            dev.pando,
            dev.pando.http,
            dev.pando.jdbc;
}
