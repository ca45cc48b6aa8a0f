/** Creates the files that hold data, so that only their owner can access them. */
@NullMarked
package dev.pando.storage.files;

import org.jspecify.annotations.NullMarked;
