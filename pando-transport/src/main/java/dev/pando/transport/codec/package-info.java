/** The wire encoding of packets: frames, frame types and the handshake. It uses no threads, sockets or clock. */
@NullMarked
package dev.pando.transport.codec;

import org.jspecify.annotations.NullMarked;
