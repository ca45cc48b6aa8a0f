package dev.pando.jdbc.internal.member;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.internal.service.ShutdownInterrupt;
import dev.pando.jdbc.internal.connection.MemberDatabase;
import dev.pando.jdbc.internal.server.ClientSessions;
import dev.pando.jdbc.internal.store.DriverProvider;
import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.jdbc.internal.store.DriverStore;
import dev.pando.runtime.bootstrap.ThrowawayDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.core.Codes;
import org.sqlite.core.DB;

/**
 * Runs the member of a data directory. The first connection starts it, and later ones share it. Thread-safe.
 *
 * <p>The JVM runs its shutdown hooks concurrently, and does not show whether the application's own have ended. This
 * class therefore stops the member as soon as it has no connection, and a later connection starts it again. The JVM then
 * ends with that member running, which loses nothing.
 */
public final class EmbeddedMember implements UrlDatabase {
    private static final Logger log = LoggerFactory.getLogger(EmbeddedMember.class);

    /** How long the JVM's shutdown waits for a pool to close its connections. */
    private static final Duration POOL_TIMEOUT = Duration.ofSeconds(10);

    private static final Map<Path, EmbeddedMember> BY_DIRECTORY = new ConcurrentHashMap<>();

    /** Guards the start and the stop. A start waits for the peers, so a thread must be able to give up. */
    private final ReentrantLock mutex = new ReentrantLock();

    private volatile @Nullable Running running;

    /** The store that the latest run has opened last. Each run has its own, which its connections keep. */
    private volatile AtomicReference<@Nullable DriverStore> store = new AtomicReference<>();

    /** Whether a connection must not start the member, because it would lack the application's options. Guarded. */
    private boolean isOwned;

    /** The member that the JVM's shutdown has stopped; null if there is none. Guarded. */
    private @Nullable Running stoppedAtExit;

    /** Whether a member has run here since the application last stopped one, so that its data must exist. Guarded. */
    private boolean expectsData;

    /** Counts the connections that were opened. Changed under the mutex. */
    private final AtomicLong connects = new AtomicLong();

    /** Who has started a member. */
    private enum Starter {
        /** The first connection, whose URL has all the options. */
        CONNECTION,
        /** The application, with options of its own. */
        APPLICATION,
        /** A framework, with options of its own. It also stops the member, which therefore has no shutdown hook. */
        FRAMEWORK,
        /** A {@link ThrowawayDatabase}, which also stops the member. No earlier run or other member has left any state. */
        THROWAWAY
    }

    /** @param defaults values for the member's options that the URL does not have, by their names in a URL */
    private record Launch(Starter starter, DriverUrl url, RaftOptions options, Map<String, String> defaults) {}

    private record Running(
            Launch launch,
            Path resolvedDirectory,
            Member member,
            MemberDatabase database,
            ClientSessions clients,
            Thread shutdownHook) {}

    EmbeddedMember() {}

    /** A symbolic link gives a directory a second path, which must reach the member that runs under the first. */
    public static EmbeddedMember of(DriverUrl url) {
        EmbeddedMember named = BY_DIRECTORY.computeIfAbsent(url.directory(), directory -> new EmbeddedMember());
        if (named.running != null) {
            return named;
        }
        Path resolved = MemberSettings.resolved(url.directory());
        return BY_DIRECTORY.values().stream()
                .filter(other -> other.runsIn(resolved))
                .findAny()
                .orElse(named);
    }

    private boolean runsIn(Path resolved) {
        Running current = running;
        return current != null && current.resolvedDirectory.equals(resolved);
    }

    @Override
    public DriverProvider database(DriverUrl url) {
        return new DriverProvider(DriverService.SERVICE, url.database(), this::onOpen, this::committedLevel);
    }

    private int committedLevel() {
        Member current = member();
        return current == null ? ProtocolLevel.LOWEST : current.committedProtocolLevel();
    }

    private void onOpen(DriverStore opened) {
        opened.onLockChange(() -> {
            Running current = running;
            if (current != null) {
                current.database.onLockChange();
            }
        });
        store.set(opened);
    }

    /** Opens a connection. The JVM's shutdown cannot stop the member between its start and that connection. */
    @Override
    public Connection connect(DriverUrl url) throws InterruptedException, SQLException {
        return connect(url, () -> {});
    }

    Connection connect(DriverUrl url, Runnable onClose) throws InterruptedException, SQLException {
        mutex.lockInterruptibly();
        try {
            requireDatabase(url);
            Connection connection = open(url).connect(url.connection(), onClose);
            connects.incrementAndGet();
            return connection;
        } finally {
            mutex.unlock();
        }
    }

    private void requireDatabase(DriverUrl url) throws SQLException {
        if (running == null && !url.mayStartWithoutData() && !MemberOptions.holdsMember(url.directory())) {
            throw DB.newSQLException(
                    Codes.SQLITE_CANTOPEN,
                    url.directory() + " has no database, and this connection's open_mode, mode or query_only does not"
                            + " create one. Check the directory, or first connect without that property");
        }
    }

    /** Starts the member unless it is running, and returns its database. */
    private MemberDatabase open(DriverUrl url) throws InterruptedException {
        Running current;
        mutex.lockInterruptibly();
        try {
            current = running;
            // A member that has left would join again, and remain a dead voter once the JVM has ended.
            if (stoppedAtExit != null && !MemberOptions.holdsMemberThatLeft(url.directory())) {
                current = restart(stoppedAtExit.launch);
            }
            if (isOwned && (current == null || current.member.closed().isDone())) {
                throw new IllegalStateException("The member in " + url.directory() + " has stopped. It had the"
                        + " application's own options, so only PandoDriver.start() can start it again.");
            }
            if (current == null || current.member.closed().isDone()) {
                current = restart(new Launch(Starter.CONNECTION, url, Raft.options(), Map.of()));
            }
        } finally {
            mutex.unlock();
        }
        DriverUrl first = current.launch.url;
        List<String> differences = first.differencesFrom(url, current.launch.options);
        if (!differences.isEmpty()) {
            throw new IllegalArgumentException("The member in " + url.directory() + " already runs with other options: "
                    + String.join(", ", differences) + ". Use the same ones as in "
                    + first.connection().url()
                    + ", or call PandoDriver.stop(url) first.");
        }
        return current.database;
    }

    @Override
    public void export(DriverUrl url, Path file) throws InterruptedException, SQLException {
        if (!MemberOptions.holdsMember(url.directory())) {
            throw new IllegalArgumentException("The directory " + url.directory() + " has no member's data.");
        }
        open(url).export(file, url.connection().busyTimeout());
    }

    @Override
    public Member start(DriverUrl url, RaftOptions own) {
        return start(new Launch(Starter.APPLICATION, url, own, Map.of()));
    }

    @Override
    public Member startForFramework(DriverUrl url, RaftOptions own, Map<String, String> defaults) {
        return start(new Launch(Starter.FRAMEWORK, url, own, defaults));
    }

    Member startThrowaway(DriverUrl url, RaftOptions own) {
        return start(new Launch(Starter.THROWAWAY, url, own, Map.of()));
    }

    private Member start(Launch launch) {
        mutex.lock();
        try {
            Running current = running;
            if (current != null && !current.member.closed().isDone()) {
                throw new IllegalStateException(
                        "The member in " + launch.url.directory() + " is already running. Start it"
                                + " before the first connection, or call PandoDriver.stop(url) first.");
            }
            return restart(launch).member;
        } finally {
            mutex.unlock();
        }
    }

    /** Returns null if the member is not running. */
    public @Nullable Member member() {
        Running current = running;
        return current == null ? null : current.member;
    }

    private Running restart(Launch launch) {
        DriverUrl url = launch.url;
        if (Files.isRegularFile(url.directory())) {
            throw new IllegalArgumentException(
                    url.directory() + " is a file, but the URL must name a data directory. To start from a SQLite file,"
                            + " add the option import.");
        }
        stopMember();
        boolean hasData = MemberOptions.holdsMember(url.directory());
        if (launch.starter == Starter.CONNECTION && expectsData && !hasData) {
            throw new IllegalStateException("The directory " + url.directory() + " no longer has the data of the member"
                    + " that ran in it. Check that its disk is mounted, and that it was not moved. To start without"
                    + " that data, call PandoDriver.stop(url) first, or restart the application.");
        }
        if (!hasData && !(launch.options.disk() instanceof ThrowawayDisk)) {
            log.info("The directory {} has no data yet, so a new member starts in it.", url.directory());
        }
        AtomicReference<@Nullable DriverStore> ofRun = new AtomicReference<>();
        Supplier<DriverStore> stores = () -> requireStore(ofRun.get());
        store = ofRun;
        Map<String, String> values = new HashMap<>(launch.defaults);
        values.putAll(url.member());
        MemberOptions options = new MemberOptions(values);
        Duration lease = options.lease();
        RaftOptions raft = withService(options.applyTo(launch.options, url.directory()), url);
        MissingDirectories missing = MissingDirectories.of(url.directory());
        Supplier<Member> start = () -> missing.removeIfFails(() -> options.start(raft, url.directory()));
        Member member = isExiting() ? start.get() : ShutdownInterrupt.during(start);
        try {
            member.awaitReady(raft.joinTimeout());
            MemberDatabase database =
                    new MemberDatabase(member, url.directory(), stores, url.database(), raft.maxEntryBytes(), lease);
            if (launch.starter != Starter.THROWAWAY) {
                EarlierRuns.unlock(member, stores);
                database.requireClusterDates();
            }
            Thread hook = new Thread(() -> stopAfterPool(database), "pando-jdbc-shutdown");
            if (launch.starter == Starter.CONNECTION || launch.starter == Starter.APPLICATION) {
                addHook(hook);
            }
            ClientSessions clients =
                    ClientSessions.serve(member, database, Runtime.getRuntime().maxMemory());
            Running started =
                    new Running(launch, MemberSettings.resolved(url.directory()), member, database, clients, hook);
            isOwned = launch.starter != Starter.CONNECTION;
            expectsData = true;
            stoppedAtExit = null;
            running = started;
            return started;
        } catch (RuntimeException | Error e) {
            member.close();
            throw e;
        }
    }

    private RaftOptions withService(RaftOptions options, DriverUrl url) {
        boolean isDeclared = options.machines().stream()
                .anyMatch(machine -> machine.type().name().equals(DriverService.SERVICE.name()));
        return isDeclared
                ? options
                : DriverService.SERVICE.transactional(database(url)).register(options);
    }

    private static DriverStore requireStore(@Nullable DriverStore latest) {
        if (latest == null) {
            throw new IllegalArgumentException(
                    "The member's service jdbc does not use this URL's database. Pass the same"
                            + " URL to PandoDriver.database().");
        }
        return latest;
    }

    /**
     * Stops the member once the application has closed its connections. A connection that is still open at the timeout
     * counts as forgotten, unless the application has connected during the shutdown, and so may still be at work.
     */
    private void stopAfterPool(MemberDatabase database) {
        long endNanos = System.nanoTime() + POOL_TIMEOUT.toNanos();
        long connectsAtExit = connects.get();
        try {
            boolean isDone = false;
            while (!isDone) {
                long seenConnects = connects.get();
                database.awaitUnused(Duration.ofNanos(endNanos - System.nanoTime()));
                boolean isOverdue = endNanos - System.nanoTime() <= 0;
                boolean isStopped = stopUnlessConnectedSince(isOverdue ? connectsAtExit : seenConnects);
                isDone = isStopped || isOverdue;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean stopUnlessConnectedSince(long seenConnects) {
        mutex.lock();
        try {
            if (connects.get() != seenConnects) {
                return false;
            }
            Running last = running;
            stopMember();
            stoppedAtExit = last;
            return true;
        } finally {
            mutex.unlock();
        }
    }

    @Override
    public void stopAndDisown() {
        mutex.lock();
        try {
            stop();
            isOwned = false;
        } finally {
            mutex.unlock();
        }
    }

    @Override
    public void stop() {
        mutex.lock();
        try {
            expectsData = false;
            stopMember();
        } finally {
            mutex.unlock();
        }
    }

    /** Called under the mutex. */
    private void stopMember() {
        try {
            Running stopped = running;
            if (stopped != null) {
                removeHook(stopped.shutdownHook);
                stopped.clients.stop();
                stopped.database.releaseLock();
                stopped.member.close();
            }
        } finally {
            running = null;
            store = new AtomicReference<>(); // frees the closed store
        }
    }

    private static boolean isExiting() {
        try {
            Runtime.getRuntime().removeShutdownHook(Thread.currentThread()); // has no effect on an ordinary thread
            return false;
        } catch (IllegalStateException e) {
            return true;
        }
    }

    private static void addHook(Thread hook) {
        try {
            Runtime.getRuntime().addShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM is shutting down, so the member runs until the process ends.
        }
    }

    private static void removeHook(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM is shutting down, so the hook has started.
        }
    }
}
