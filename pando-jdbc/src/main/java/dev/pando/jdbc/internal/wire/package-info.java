/** The protocol between a client and its member, and the encoding of rows. */
@NullMarked
package dev.pando.jdbc.internal.wire;

import org.jspecify.annotations.NullMarked;
