/** Finds out which clusters run at some addresses, and which of them a recovery has replaced. */
@NullMarked
package dev.pando.internal.descent;

import org.jspecify.annotations.NullMarked;
