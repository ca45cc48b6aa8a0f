/**
 * Manages the members of a run: their lifecycle, and which faults the cluster can survive.
 *
 * <p>With {@code --witnesses}, some of the members are witnesses. They suffer every fault except the defects of state
 * machines. If a witness leaves or is lost, the next member joins as one. Faults never destroy the last full voter, but
 * they do request its removal. These runs do not mix versions. Some faults crash half of the full members, and later
 * the other half. Of the running members, only a witness then has the entries that were committed between the two
 * crashes.
 *
 * <p>Without {@code --operator}, the invariants and the testkit's {@code WitnessChecks} check the rules for witnesses.
 * No witness may keep leading after the faults have ended.
 */
@NullMarked
package dev.pando.testkit.cluster;

import org.jspecify.annotations.NullMarked;
