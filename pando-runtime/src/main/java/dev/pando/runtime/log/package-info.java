/** Writes the Raft log to disk, and delivers committed entries to their readers. */
@NullMarked
package dev.pando.runtime.log;

import org.jspecify.annotations.NullMarked;
