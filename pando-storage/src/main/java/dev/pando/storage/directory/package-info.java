/**
 * A member's data directory: the member's identity and the storage of its Raft groups.
 */
@NullMarked
package dev.pando.storage.directory;

import org.jspecify.annotations.NullMarked;
