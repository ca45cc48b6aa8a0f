/** The HTTP API and web console of a Pando member or host. */
module dev.pando.http {
    requires static transitive org.jspecify;
    requires transitive dev.pando;
    requires transitive dev.pando.service;
    requires dev.pando.recipes;
    requires com.fasterxml.jackson.databind;
    requires org.eclipse.jetty.server;
    requires org.slf4j;

    exports dev.pando.http;
}
