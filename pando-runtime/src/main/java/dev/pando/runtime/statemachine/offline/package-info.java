/** Runs state machines without a member, to replay a backup or import a database. */
@NullMarked
package dev.pando.runtime.statemachine.offline;

import org.jspecify.annotations.NullMarked;
