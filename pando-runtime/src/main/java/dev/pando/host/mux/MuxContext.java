package dev.pando.host.mux;

import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.Transport;
import java.util.function.BooleanSupplier;

/** What all links of one multiplexer share. Every part is thread-safe. */
record MuxContext(
        Transport network,
        EventLoop loop,
        LinkHandshake handshake,
        GroupAcceptors acceptors,
        BooleanSupplier isDiskStalled) {}
