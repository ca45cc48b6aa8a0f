/** Flags and converters that several commands share. */
@NullMarked
package dev.pando.cli.options;

import org.jspecify.annotations.NullMarked;
