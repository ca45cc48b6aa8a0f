/** The checks, timeouts and failure handling of the recipes' calls to their state machines. */
@NullMarked
package dev.pando.recipes.call;

import org.jspecify.annotations.NullMarked;
