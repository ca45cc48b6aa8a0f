/**
 * The endpoints of a host, which runs replicas of many groups: its groups, its fleet and its sharded maps. Start with
 * {@link dev.pando.http.host.HostApi}.
 */
@NullMarked
package dev.pando.http.host;

import org.jspecify.annotations.NullMarked;
