/** Helpers that the packages of this module share. */
@NullMarked
package dev.pando.storage.internal;

import org.jspecify.annotations.NullMarked;
