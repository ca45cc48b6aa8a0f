/**
 * What the tests of all modules share: timeouts and ports for tests on the real clock, a watchdog for hung tests,
 * child JVMs, and the choice of the cases that a quick build tries.
 */
@NullMarked
package dev.pando.testsupport;

import org.jspecify.annotations.NullMarked;
