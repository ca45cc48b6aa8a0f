/** The threads, timers and listener queues of the recipes' handles. */
@NullMarked
package dev.pando.recipes.thread;

import org.jspecify.annotations.NullMarked;
