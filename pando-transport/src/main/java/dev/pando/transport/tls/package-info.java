/**
 * TLS support that is independent of connections: reads PEM files and key stores, decides which peers to trust, and
 * tells member certificates from client certificates.
 */
@org.jspecify.annotations.NullMarked
package dev.pando.transport.tls;
