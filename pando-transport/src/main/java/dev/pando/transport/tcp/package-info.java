/**
 * The TCP transport, built on JDK sockets.
 *
 * <p>This package is internal, although it is exported.
 */
@NullMarked
package dev.pando.transport.tcp;

import org.jspecify.annotations.NullMarked;
