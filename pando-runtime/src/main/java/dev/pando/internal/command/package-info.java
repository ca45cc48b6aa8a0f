/** Batches and numbers appends, and encodes the outcomes of commands and queries. */
@NullMarked
package dev.pando.internal.command;

import org.jspecify.annotations.NullMarked;
