/** The commands for locks, elections, queues and counters. */
@NullMarked
package dev.pando.cli.recipes;

import org.jspecify.annotations.NullMarked;
