/** Helpers that all commands share: the process context, error reporting, line input and resource usage. */
@NullMarked
package dev.pando.cli.support;

import org.jspecify.annotations.NullMarked;
