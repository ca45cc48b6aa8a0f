/**
 * The storage interfaces, and their implementation on the real file system.
 *
 * <p>{@link dev.pando.storage.CustomLogStore}, {@link dev.pando.storage.Disk} and the types in their signatures are
 * extension points. Everything else in this package is internal to Pando, although it is exported.
 */
@NullMarked
package dev.pando.storage;

import org.jspecify.annotations.NullMarked;
