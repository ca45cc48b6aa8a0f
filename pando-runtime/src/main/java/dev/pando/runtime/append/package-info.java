/** The write path: batches appends, routes them to the leader, drops duplicates and acknowledges them to callers. */
@NullMarked
package dev.pando.runtime.append;

import org.jspecify.annotations.NullMarked;
