/** Encodings of numbers and text that several modules share. Exported only to Pando's own modules. */
@NullMarked
package dev.pando.core.encoding;

import org.jspecify.annotations.NullMarked;
