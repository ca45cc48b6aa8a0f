/** Receives a snapshot from a peer into a file, chunk by chunk, and verifies it. */
@NullMarked
package dev.pando.storage.snapshot.transfer;

import org.jspecify.annotations.NullMarked;
