/** The event loop and the helpers that members and clients share. */
@NullMarked
package dev.pando.internal;

import org.jspecify.annotations.NullMarked;
