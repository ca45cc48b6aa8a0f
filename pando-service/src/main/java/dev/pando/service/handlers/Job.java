package dev.pando.service.handlers;

import dev.pando.service.Command;

/** A command that the leader runs at recurring times. Its id identifies the job across releases. */
public record Job(String id, Recurrence times, Command<?> command) {}
