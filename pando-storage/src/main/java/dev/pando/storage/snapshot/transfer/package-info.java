/** Receives a peer's snapshot. */
@NullMarked
package dev.pando.storage.snapshot.transfer;

import org.jspecify.annotations.NullMarked;
