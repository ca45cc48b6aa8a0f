/**
 * The Raft messages that members exchange.
 *
 * <p>This package is internal, except for the types that the API and the extension points mention.
 */
@NullMarked
package dev.pando.core.message;

import org.jspecify.annotations.NullMarked;
