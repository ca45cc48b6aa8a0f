package dev.pando.service.handlers;

import dev.pando.RaftOptions;

/** Registers the state machine that runs a service's handlers, which depends on where the service keeps its state. */
public interface Placement<W, V> {
    RaftOptions register(RaftOptions options, HandlerSet<W, V> handlers);
}
