package dev.pando.internal.service;

import dev.pando.CommandContext;

/**
 * A state machine that migrates before each command and deadline. Neither a skip nor a postponement can avoid its
 * migrations, so the runtime runs them as a step of their own.
 */
public interface Migratable {
    /** Runs the migrations whose version is active, unless they have run. */
    void migrate(CommandContext context);
}
