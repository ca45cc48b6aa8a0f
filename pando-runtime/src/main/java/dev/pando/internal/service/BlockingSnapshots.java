package dev.pando.internal.service;

/**
 * Marks the factory of a state machine whose snapshots may block commands for a long time. The members then take their
 * automatic snapshots one after the other.
 */
public interface BlockingSnapshots {}
