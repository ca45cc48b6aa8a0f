/**
 * The journal that a host's replicas share, so that one fsync serves all of them. It records writes to files and knows
 * nothing of Raft. The entry point is {@link dev.pando.storage.journal.Journal}; {@code docs/internals/journal.md} says
 * why it is safe, and {@code docs/reference/storage-format.md} specifies its files.
 */
@NullMarked
package dev.pando.storage.journal;

import org.jspecify.annotations.NullMarked;
