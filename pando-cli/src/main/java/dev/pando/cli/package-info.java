/**
 * The {@code pando} command-line tool: its entry point and interactive shell. The other commands are in sub-packages,
 * none of which may depend on this package.
 */
@NullMarked
package dev.pando.cli;

import org.jspecify.annotations.NullMarked;
