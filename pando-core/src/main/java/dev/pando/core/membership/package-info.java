/**
 * Cluster membership: member ids, configurations and quorums.
 *
 * <p>Applications use {@link MemberId}, {@link ClusterId}, {@link Reconfiguration}, {@link Change} and {@link Server}.
 * The other types are internal, although the package is exported.
 */
@NullMarked
package dev.pando.core.membership;

import org.jspecify.annotations.NullMarked;
