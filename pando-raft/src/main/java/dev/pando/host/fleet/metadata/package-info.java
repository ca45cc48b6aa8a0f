/** The replicated record of a fleet's hosts, groups and operations: an ordinary state machine. */
@NullMarked
package dev.pando.host.fleet.metadata;

import org.jspecify.annotations.NullMarked;
