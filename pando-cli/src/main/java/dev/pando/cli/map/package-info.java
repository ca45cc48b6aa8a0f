/** Commands that read, change and watch the replicated map of a running cluster. */
@NullMarked
package dev.pando.cli.map;

import org.jspecify.annotations.NullMarked;
