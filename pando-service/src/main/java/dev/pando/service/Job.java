package dev.pando.service;

/** A command that the leader runs at recurring times. Its id identifies the job across releases. */
record Job(String id, Recurrence times, Command<?> command) {}
