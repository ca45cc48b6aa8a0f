package dev.pando.jdbc.internal.client;

import dev.pando.core.membership.ClusterId;
import dev.pando.jdbc.internal.connection.DriverEnvironment;
import dev.pando.jdbc.internal.connection.RealEnvironment;
import dev.pando.transport.Connection;
import dev.pando.transport.Hello;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.Transport;
import dev.pando.transport.tcp.TcpOptions;
import dev.pando.transport.tcp.TcpTransport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The links of this process to the members that a URL lists. They exist while a connection is open. Thread-safe.
 *
 * <p>New connections use the member that has last accepted one. The write lock then need not move, and that member can
 * tell when one thread uses two connections.
 */
public final class MemberLinks {
    private static final Logger log = LoggerFactory.getLogger(MemberLinks.class);

    /** Holds the windows of as many sessions as a member admits. */
    private static final long SEND_QUEUE_BYTES = 256 << 20;

    private static final Map<Key, MemberLinks> BY_URL = new ConcurrentHashMap<>();

    final DriverEnvironment environment;

    private final List<String> addresses;
    private final Supplier<Transport> transports;

    /** The most commits that a member has reported to this process. */
    private final AtomicLong seenCommits = new AtomicLong();

    /** The link on which each thread that runs a migration keeps the write lock. */
    private final Map<Thread, MemberLink> migrations = new ConcurrentHashMap<>();

    // Guarded by this.
    private final Map<String, MemberLink> links = new HashMap<>();
    /** Null while there are no users. */
    private @Nullable Transport transport;
    /** The open connections, and the threads that are opening one. */
    private int users;

    private String preferred;
    /** The cluster of the earlier connections. A wrong address in the URL must not lead to another database. */
    private ClusterId cluster = ClusterId.UNKNOWN;

    private record Key(List<String> addresses, @Nullable TlsOptions tls) {}

    public MemberLinks(List<String> addresses, Supplier<Transport> transports, DriverEnvironment environment) {
        this.addresses = addresses;
        this.transports = transports;
        this.environment = environment;
        this.preferred = addresses.getFirst();
    }

    /** @param tls null for plaintext */
    public static MemberLinks of(List<String> addresses, @Nullable TlsOptions tls) {
        Supplier<Transport> transports = () -> new TcpTransport(
                TcpOptions.builder().tls(tls).sendQueueBytes(SEND_QUEUE_BYTES).build());
        return BY_URL.computeIfAbsent(
                new Key(addresses, tls), _ -> new MemberLinks(addresses, transports, new RealEnvironment()));
    }

    /** Keeps the links open until {@link #release}. */
    synchronized void retain() {
        if (transport == null) {
            transport = transports.get();
        }
        users++;
    }

    void release() {
        Transport unused;
        synchronized (this) {
            users--;
            if (users > 0) {
                return;
            }
            unused = Objects.requireNonNull(transport);
            transport = null;
            links.clear();
        }
        unused.close();
    }

    /** Returns the addresses in the order in which to try them. */
    synchronized List<String> candidates() {
        List<String> order = new ArrayList<>(addresses);
        Collections.rotate(order, -addresses.indexOf(preferred));
        return order;
    }

    /** Returns a link that is open or being opened. */
    synchronized MemberLink linkTo(String address) {
        MemberLink link = links.get(address);
        if (link == null || link.hasEnded()) {
            link = new MemberLink(address);
            links.put(address, link);
            Connection _ = Objects.requireNonNull(transport).connect(address, Hello.client(cluster), link);
        }
        return link;
    }

    /** Called when a member has accepted a connection. */
    synchronized void prefer(MemberLink link) {
        preferred = link.address;
        cluster = link.cluster();
    }

    /** Accepts any cluster from now on, because the earlier one was recovered or is at none of the addresses. */
    synchronized void forgetCluster() {
        if (!cluster.equals(ClusterId.UNKNOWN)) {
            log.warn("The cluster {} at {} was replaced, so new connections use its successor.", cluster, addresses);
        }
        cluster = ClusterId.UNKNOWN;
        seenCommits.set(0);
    }

    /** Notes that a connection keeps the write lock for the calling thread's migration, until the result is run. */
    Runnable beginMigration(MemberLink link) {
        Thread thread = Thread.currentThread();
        migrations.put(thread, link);
        return () -> migrations.remove(thread, link);
    }

    /** Returns whether the calling thread runs a migration whose lock does not cover the sessions of a link. */
    boolean isMigratingElsewhere(MemberLink link) {
        return !migrations.isEmpty()
                && !migrations.getOrDefault(Thread.currentThread(), link).equals(link);
    }

    long seenCommits() {
        return seenCommits.get();
    }

    void noteSeen(long commits) {
        if (commits > seenCommits.get()) {
            seenCommits.accumulateAndGet(commits, Math::max);
        }
    }
}
