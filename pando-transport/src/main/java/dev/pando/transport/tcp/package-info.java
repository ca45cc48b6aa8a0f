/**
 * The TCP transport, built on JDK sockets.
 */
@NullMarked
package dev.pando.transport.tcp;

import org.jspecify.annotations.NullMarked;
