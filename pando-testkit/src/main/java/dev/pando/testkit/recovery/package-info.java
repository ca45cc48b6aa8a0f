/** The simulated operator of a cluster without hosts, and the checks of what its recoveries and mistakes lead to. */
@NullMarked
package dev.pando.testkit.recovery;

import org.jspecify.annotations.NullMarked;
