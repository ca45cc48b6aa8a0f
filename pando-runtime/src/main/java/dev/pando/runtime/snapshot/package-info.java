/** Takes, serves, fetches and installs snapshots. */
@NullMarked
package dev.pando.runtime.snapshot;

import org.jspecify.annotations.NullMarked;
