/**
 * The journal that a host's replicas share, so that one fsync serves all of them. It records writes to files and knows
 * nothing of Raft. The entry point is {@link dev.pando.storage.journal.Journal}; {@code docs/internals/fleets.md}
 * explains the design, and {@code docs/reference/storage-format.md} specifies its files.
 *
 * <p>A replay leaves a replica's files in a state that a crash on a disk of its own could have left too:
 *
 * <ul>
 *   <li>While a replica has a deferred fsync, its further changes wait, so no write overtakes an earlier fsync.
 *   <li>Only writes to files whose names are durable are journaled, so a replay creates no file.
 *   <li>Before a file changes outside the journal, it is fsynced and its records are durably cancelled, so a replay
 *       never undoes a repair or writes to a newer file of the same name.
 *   <li>A write reaches its file before its record exists, and a checkpoint fsyncs the file before it frees the record.
 *   <li>A start repeats and fsyncs the recorded writes, because a killed process may have left them in the page cache.
 * </ul>
 *
 * <p>A failed write or fsync of the journal stops the host. While both journal files are full, the replicas fsync their
 * own files. If a replay can neither apply a replica's records nor set them aside, the host's start fails.
 */
@NullMarked
package dev.pando.storage.journal;

import org.jspecify.annotations.NullMarked;
