/** Small helpers that members and clients share, as they do the subpackages. */
@NullMarked
package dev.pando.internal;

import org.jspecify.annotations.NullMarked;
