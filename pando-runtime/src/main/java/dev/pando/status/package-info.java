/** Converts a {@link dev.pando.Status} to and from its wire packet, for both members and clients. */
@NullMarked
package dev.pando.status;

import org.jspecify.annotations.NullMarked;
