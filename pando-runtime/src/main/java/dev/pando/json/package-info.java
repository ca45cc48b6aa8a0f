/** A JSON codec for commands and results, for applications that use Jackson. */
@NullMarked
package dev.pando.json;

import org.jspecify.annotations.NullMarked;
