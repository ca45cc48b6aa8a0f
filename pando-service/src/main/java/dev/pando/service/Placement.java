package dev.pando.service;

import dev.pando.RaftOptions;

/** Registers the state machine that runs a service's handlers, which depends on where the service keeps its state. */
interface Placement<W, V> {
    RaftOptions register(RaftOptions options, HandlerSet<W, V> handlers);
}
