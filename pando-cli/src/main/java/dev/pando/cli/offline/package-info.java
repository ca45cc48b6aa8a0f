/** Commands that work on a stopped member's data directory. */
@NullMarked
package dev.pando.cli.offline;

import org.jspecify.annotations.NullMarked;
