/** Drives one seed through its phases: the start, the workload under faults, the healing and the final checks. */
@NullMarked
package dev.pando.testkit.run;

import org.jspecify.annotations.NullMarked;
