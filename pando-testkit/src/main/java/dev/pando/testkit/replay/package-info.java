/** The command line that replays a simulated run. */
@NullMarked
package dev.pando.testkit.replay;

import org.jspecify.annotations.NullMarked;
