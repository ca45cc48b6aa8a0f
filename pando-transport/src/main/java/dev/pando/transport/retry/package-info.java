/** The back-off between attempts to reach a peer. */
@NullMarked
package dev.pando.transport.retry;

import org.jspecify.annotations.NullMarked;
