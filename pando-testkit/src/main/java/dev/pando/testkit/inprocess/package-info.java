/**
 * A transport between members and clients in one JVM, on real threads and in real time. It uses only exported API, so
 * it is also an example of a custom transport. Start with {@link InProcessNetwork}.
 */
@NullMarked
package dev.pando.testkit.inprocess;

import org.jspecify.annotations.NullMarked;
