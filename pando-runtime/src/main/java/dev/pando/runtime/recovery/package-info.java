/**
 * After a cluster has lost its quorum, an operator <em>recovers</em> a new cluster from one member's data. The old
 * cluster is the <em>predecessor</em>, and the new one its <em>successor</em>. The successor's <em>descent</em> is its
 * record of its predecessors and their addresses. If the data was a copy, the member that it was copied from, the
 * <em>original</em>, may still run in the predecessor.
 *
 * <p>This package finds out when both clusters run. It stops the predecessor's members if an operator has <em>given
 * up</em> that cluster, or if the original does not run there. Otherwise the clusters are <em>rivals</em>, and both raise
 * an alarm. It is not used on hosts.
 */
@NullMarked
package dev.pando.runtime.recovery;

import org.jspecify.annotations.NullMarked;
