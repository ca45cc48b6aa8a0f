/**
 * Log entries and their encoding, which is the same on disk and on the wire.
 */
@NullMarked
package dev.pando.core.entry;

import org.jspecify.annotations.NullMarked;
