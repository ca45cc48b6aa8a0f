/**
 * The Raft messages that members exchange.
 *
 * <p>This package is internal, although it is exported.
 */
@NullMarked
package dev.pando.core.message;

import org.jspecify.annotations.NullMarked;
