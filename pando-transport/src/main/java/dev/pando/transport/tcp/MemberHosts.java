package dev.pando.transport.tcp;

import java.net.InetAddress;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The IP addresses at which a transport has most recently been connected to members. Handshakes from them go first, so
 * that a crowd of clients cannot lock members out. Thread-safe.
 */
final class MemberHosts {
    private static final int MAX_HOSTS = 256;

    private final Set<InetAddress> hosts = new LinkedHashSet<>();

    synchronized void add(InetAddress host) {
        hosts.remove(host);
        hosts.add(host);
        if (hosts.size() > MAX_HOSTS) {
            hosts.remove(hosts.iterator().next());
        }
    }

    synchronized boolean contains(InetAddress host) {
        return hosts.contains(host);
    }
}
