/**
 * The Raft messages that members exchange.
 *
 * <p>This package is internal. It is exported only for Pando's other modules.
 */
@NullMarked
package dev.pando.core.message;

import org.jspecify.annotations.NullMarked;
