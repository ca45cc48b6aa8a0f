/** Renders results as text and JSON. */
@NullMarked
package dev.pando.cli.output;

import org.jspecify.annotations.NullMarked;
