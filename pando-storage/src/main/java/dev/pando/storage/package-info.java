/** The extension points of storage, {@link CustomLogStore} and {@link Disk}, and the disk on the real file system. */
@NullMarked
package dev.pando.storage;

import org.jspecify.annotations.NullMarked;
