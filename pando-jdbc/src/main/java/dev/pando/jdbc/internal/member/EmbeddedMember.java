package dev.pando.jdbc.internal.member;

import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.jdbc.internal.connection.Database;
import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.jdbc.internal.store.DriverStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** The member of one data directory. The first connection starts it, and later ones share it. Thread-safe. */
public final class EmbeddedMember {
    /** How long the JVM's shutdown waits for a pool to close its connections. */
    private static final Duration POOL_TIMEOUT = Duration.ofSeconds(10);

    private static final Map<Path, EmbeddedMember> BY_DIRECTORY = new ConcurrentHashMap<>();

    /** Guards the start and the stop. A start waits for the peers, so a thread must be able to give up. */
    private final ReentrantLock mutex = new ReentrantLock();

    private volatile @Nullable Running running;

    private record Running(DriverUrl url, Member member, Database database, Thread shutdownHook) {}

    private EmbeddedMember() {}

    public static EmbeddedMember of(DriverUrl url) {
        return BY_DIRECTORY.computeIfAbsent(url.directory(), directory -> new EmbeddedMember());
    }

    /** Starts the member unless it is running, and returns its database. */
    public Database open(DriverUrl url) throws InterruptedException {
        Running current;
        mutex.lockInterruptibly();
        try {
            current = running;
            if (current == null || current.member.closed().isDone()) {
                stop();
                current = start(url);
                running = current;
            }
        } finally {
            mutex.unlock();
        }
        if (!current.url.member().equals(url.member())
                || !current.url.database().equals(url.database())) {
            throw new IllegalArgumentException("The member in " + url.directory() + " already runs with other options."
                    + " Use the same ones as in " + current.url.connection().url()
                    + ", or call PandoDriver.stop() first.");
        }
        return current.database;
    }

    /** Like {@link #open}, but never creates a member. */
    public Database openExisting(DriverUrl url) throws InterruptedException {
        if (!MemberOptions.holdsMember(url.directory())) {
            throw new IllegalArgumentException("The directory " + url.directory() + " has no member's data.");
        }
        return open(url);
    }

    /** Returns null if the member is not running. */
    public @Nullable Member member() {
        Running current = running;
        return current == null ? null : current.member;
    }

    private static Running start(DriverUrl url) {
        if (Files.isRegularFile(url.directory())) {
            throw new IllegalArgumentException(
                    url.directory() + " is a file, but the URL must name a data directory. To start from a SQLite file,"
                            + " add the option import.");
        }
        MemberOptions options = new MemberOptions(url.member());
        Duration lease = options.lease();
        AtomicReference<DriverStore> latest = new AtomicReference<>();
        RaftOptions raft = DriverService.register(options.raftOptions(url.directory()), url.database(), latest::set);
        Member member = options.start(raft, url.directory());
        try {
            member.awaitReady(raft.joinTimeout());
            Database database = new Database(
                    member, () -> Objects.requireNonNull(latest.get()), url.database(), raft.maxEntryBytes(), lease);
            Thread hook = new Thread(() -> stopAfterPool(member, database), "pando-jdbc-shutdown");
            Runtime.getRuntime().addShutdownHook(hook);
            return new Running(url, member, database, hook);
        } catch (RuntimeException | Error e) {
            member.close();
            throw e;
        }
    }

    /** The JVM runs its hooks concurrently, and the application's own may still be finishing its requests. */
    private static void stopAfterPool(Member member, Database database) {
        try {
            database.awaitUnused(POOL_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            member.close();
        }
    }

    public void stop() {
        mutex.lock();
        try {
            Running stopped = running;
            running = null;
            if (stopped != null) {
                removeHook(stopped.shutdownHook);
                stopped.member.close();
            }
        } finally {
            mutex.unlock();
        }
    }

    private static void removeHook(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM is shutting down, and closing a member twice does no harm.
        }
    }
}
