/** TLS support that is independent of connections: PEM files, trust decisions, and roles in certificates. */
@org.jspecify.annotations.NullMarked
package dev.pando.transport.tls;
