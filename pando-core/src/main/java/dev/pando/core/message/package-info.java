/**
 * The Raft messages that members exchange.
 */
@NullMarked
package dev.pando.core.message;

import org.jspecify.annotations.NullMarked;
