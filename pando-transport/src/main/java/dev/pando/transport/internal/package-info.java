/** Helpers that the packages of this module share. */
@NullMarked
package dev.pando.transport.internal;

import org.jspecify.annotations.NullMarked;
