/** Cluster membership: the ids of members and clusters, and the changes that an application may request. */
@NullMarked
package dev.pando.core.membership;

import org.jspecify.annotations.NullMarked;
