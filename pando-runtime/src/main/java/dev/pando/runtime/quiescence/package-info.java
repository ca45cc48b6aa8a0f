/** Stops the ticks of a hosted replica while its group is idle, and resumes them when there is work or a peer fails. */
@NullMarked
package dev.pando.runtime.quiescence;

import org.jspecify.annotations.NullMarked;
