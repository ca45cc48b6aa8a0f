/**
 * Log entries and their encoding, which is the same on disk and on the wire.
 *
 * <p>This package is internal, except for the types that the API and the extension points mention.
 */
@NullMarked
package dev.pando.core.entry;

import org.jspecify.annotations.NullMarked;
