/** Creates the files that hold data, so that only their owner can access them. */
@NullMarked
package dev.pando.storage.permissions;

import org.jspecify.annotations.NullMarked;
