/**
 * The client of hosts. {@link dev.pando.client.hosts.HostsClient} gives each group an ordinary
 * {@link dev.pando.client.RemoteClient} on shared threads and connections, finds the groups on the hosts, and
 * administers them.
 */
@NullMarked
package dev.pando.client.hosts;

import org.jspecify.annotations.NullMarked;
