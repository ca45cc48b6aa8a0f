package dev.pando.jdbc.simulation;

import dev.pando.Consistency;
import dev.pando.RaftOptions;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.jdbc.internal.client.MemberLinks;
import dev.pando.jdbc.internal.client.RemoteBackend;
import dev.pando.jdbc.internal.connection.ConnectionOptions;
import dev.pando.jdbc.internal.connection.MemberDatabase;
import dev.pando.jdbc.internal.server.ClientSessions;
import dev.pando.jdbc.internal.store.DriverProvider;
import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.jdbc.internal.store.DriverStore;
import dev.pando.runtime.local.LocalMember;
import dev.pando.sqlite.internal.connection.DatabaseOptions;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.transport.Transport;
import dev.pando.transport.testing.MemoryTransport;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** The driver in one simulated process, with a pool of connections. Some are its member's, and some are clients. */
final class DriverProcess {
    private static final DatabaseOptions OPTIONS = DatabaseOptions.DEFAULT.withForeignKeys(false);

    /** Leaves about 1 KB for the changes in a command, so that a few rows need several chunks. */
    private static final int MAX_ENTRY_BYTES = 5_500;

    private static final long MAX_PREPARATION_NANOS = 2_000_000_000;

    private static final long HEAP_BYTES = 1 << 30;

    final SimulatedThreads threads;
    /** The connections that no caller uses. */
    final Deque<Connection> idle = new ArrayDeque<>();

    private final SeededRandom random;
    private final Duration lease;
    private final List<Connection> opened = new ArrayList<>();
    private final Set<Connection> clients = new HashSet<>();
    private final Supplier<MemoryTransport> network;
    private final Supplier<List<String>> addresses;
    private final List<MemoryTransport> transports = new ArrayList<>();
    private MemberLinks links;
    private LocalMember member;
    private DriverStore store;
    private MemberDatabase database;

    /** @param addresses returns those of all members, for the client's URL */
    DriverProcess(
            SimulatedThreads threads,
            SeededRandom random,
            Duration lease,
            Supplier<MemoryTransport> network,
            Supplier<List<String>> addresses) {
        this.network = network;
        this.addresses = addresses;
        this.threads = threads;
        this.random = random;
        this.lease = lease;
    }

    RaftOptions register(RaftOptions base) {
        DriverProvider provider = new DriverProvider(
                DriverService.SERVICE,
                OPTIONS,
                this::onOpen,
                () -> member == null ? ProtocolLevel.LOWEST : member.committedProtocolLevel());
        return DriverService.SERVICE.transactional(provider).register(base);
    }

    private void onOpen(DriverStore next) {
        store = next;
        next.staging.prepareOn(task -> threads.schedule(random.skewed(0, MAX_PREPARATION_NANOS), task));
        next.onLockChange(() -> {
            if (database != null) {
                database.onLockChange();
            }
        });
    }

    /** Returns false while the member has not opened its store. */
    boolean attach(LocalMember running) {
        if (database == null && store != null) {
            member = running;
            Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
            database = new MemberDatabase(member, temporary, () -> store, OPTIONS, MAX_ENTRY_BYTES, lease, threads);
            ClientSessions unused = ClientSessions.serve(member, database, HEAP_BYTES);
        }
        return database != null;
    }

    Connection connect(Duration busyTimeout, Consistency consistency) throws SQLException {
        return connect(busyTimeout, consistency, /* defersLock= */ false, /* isClient= */ false);
    }

    Connection connect(Duration busyTimeout, Consistency consistency, boolean defersLock, boolean isClient)
            throws SQLException {
        Map<String, String> properties = Map.of(
                "transaction_mode",
                defersLock ? "DEFERRED" : "IMMEDIATE",
                "busy_timeout",
                Long.toString(busyTimeout.toMillis()),
                "statement-timeout",
                "30s",
                "consistency",
                consistency.name());
        ConnectionOptions options = ConnectionOptions.parse("jdbc:pando:", properties, OPTIONS);
        Connection connection = isClient ? RemoteBackend.connect(links(), options, null) : database.connect(options);
        opened.add(connection);
        if (isClient) {
            clients.add(connection);
        }
        return connection;
    }

    boolean isClient(Connection connection) {
        return clients.contains(connection);
    }

    private MemberLinks links() {
        if (links == null) {
            List<String> listed = new ArrayList<>(addresses.get());
            Collections.rotate(listed, random.nextInt(listed.size()));
            links = new MemberLinks(listed, this::newTransport, threads);
        }
        return links;
    }

    private Transport newTransport() {
        transports.add(network.get());
        return transports.getLast();
    }

    /** Returns whether this member has chunks of a commit that is not published yet. */
    boolean hasStagedCommit() {
        return store != null && store.lockStatus().commit() != null;
    }

    /** Returns the member's term, which changes with the leader. */
    long term() {
        return member.status().term();
    }

    /** Frees the native memory and the files, which a simulated crash does not. */
    void close() {
        transports.forEach(MemoryTransport::crash);
        threads.kill();
        for (Connection connection : opened) {
            try {
                connection.abort(Runnable::run);
            } catch (SimulatedThreads.CannotWait e) {
                // The connection is closed, and has only not waited for its member.
            } catch (SQLException e) {
                throw new AssertionError("An abort has failed.", e);
            }
        }
        opened.clear();
        if (store != null && !store.writer.isClosed()) {
            store.close();
        }
    }
}
