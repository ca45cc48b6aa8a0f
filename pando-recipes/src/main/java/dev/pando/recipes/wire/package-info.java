/** The binary encoding that the recipes' commands, results and snapshots share. */
@NullMarked
package dev.pando.recipes.wire;

import org.jspecify.annotations.NullMarked;
