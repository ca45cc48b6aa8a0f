/** Streams committed entries to the client. */
@NullMarked
package dev.pando.client.tail;

import org.jspecify.annotations.NullMarked;
