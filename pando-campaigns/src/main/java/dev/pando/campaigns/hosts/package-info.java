/**
 * Simulates hosts of many groups: their processes, the history of each group, and an operator who places replicas.
 *
 * <p>With {@code --groups}, faults hit whole hosts while callers create, delete and move groups. Each group is checked
 * like a single cluster, within 90 virtual seconds. A run also checks that:
 *
 * <ul>
 *   <li>a name has one active cluster, and a deleted group never returns;
 *   <li>a replica fails only because of a fault in its own group or disk;
 *   <li>every operation ends, and idle groups quiesce;
 *   <li>acknowledged writes survive a final power loss on all hosts.
 * </ul>
 *
 * <p>Tests of single situations use {@code HostScenario} and {@code FleetScenario}.
 */
@NullMarked
package dev.pando.campaigns.hosts;

import org.jspecify.annotations.NullMarked;
