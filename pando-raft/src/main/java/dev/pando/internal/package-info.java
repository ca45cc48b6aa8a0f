/** Helpers that depend on no other package of this module. Members and clients share them and the subpackages. */
@NullMarked
package dev.pando.internal;

import org.jspecify.annotations.NullMarked;
