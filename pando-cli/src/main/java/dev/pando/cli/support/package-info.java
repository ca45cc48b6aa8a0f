/** The CLI's process context, errors and input. */
@NullMarked
package dev.pando.cli.support;

import org.jspecify.annotations.NullMarked;
