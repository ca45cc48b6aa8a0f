/**
 * A member's data directory: the member's identity and the storage of its Raft groups.
 *
 * <p>This package is internal to Pando, although it is exported. The storage extension points are
 * {@link dev.pando.storage.CustomLogStore}, {@link dev.pando.storage.Disk} and the types in their signatures.
 */
@NullMarked
package dev.pando.storage.directory;

import org.jspecify.annotations.NullMarked;
