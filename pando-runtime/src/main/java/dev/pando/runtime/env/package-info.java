/** The outside world of a member (threads, disk, network, randomness), which the simulator replaces. */
@NullMarked
package dev.pando.runtime.env;

import org.jspecify.annotations.NullMarked;
