package dev.pando.jdbc.internal.member;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.RegisteredMachine;
import dev.pando.jdbc.internal.store.DriverProvider;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The database of a URL such as {@code jdbc:pando::memory:}. It is an ordinary cluster of one without a port, in a
 * {@link ScratchDirectory}, so that tests run the code of production. It lasts until its last connection closes, or
 * from {@link #start} to {@link #stop}. Thread-safe.
 */
final class ThrowawayDatabase implements UrlDatabase {
    private static final Logger log = LoggerFactory.getLogger(ThrowawayDatabase.class);

    /** The member's options that need neither a network nor data that outlives the database. */
    private static final Set<String> OPTIONS =
            Set.of("lease", "election-timeout", "join-timeout", "max-entry-size", "max-protocol-level");

    /** A member fills each segment with zeros before its use, which would take most of a start's time. */
    private static final int SEGMENT_BYTES = 256 << 10;

    /** Forgets a name once nothing uses its database, because each test may invent one. Guarded by itself. */
    private static final Map<MemoryName, WeakReference<ThrowawayDatabase>> BY_NAME = new WeakHashMap<>();

    /** Keeps the databases in {@link #BY_NAME} whose store an application has declared, and may register at any time. */
    private static final Set<ThrowawayDatabase> DECLARED = ConcurrentHashMap.newKeySet();

    private final MemoryName name;
    private final EmbeddedMember embedded = new EmbeddedMember();
    private final ReentrantLock mutex = new ReentrantLock();

    /** Null while the database does not exist. Guarded. */
    private @Nullable Run run;

    /**
     * One lifetime of the database.
     *
     * @param users a token for each open connection, and for the application if it has started the member. Guarded
     */
    private record Run(ScratchDirectory directory, Member member, Set<Object> users) {}

    private ThrowawayDatabase(MemoryName name) {
        this.name = name;
    }

    static ThrowawayDatabase of(MemoryName name) {
        if (!name.isShared()) {
            return new ThrowawayDatabase(name);
        }
        synchronized (BY_NAME) {
            WeakReference<ThrowawayDatabase> reference = BY_NAME.get(name);
            ThrowawayDatabase known = reference == null ? null : reference.get();
            if (known != null) {
                return known;
            }
            ThrowawayDatabase created = new ThrowawayDatabase(name);
            BY_NAME.remove(name); // otherwise the map would keep the earlier key, which nothing holds
            BY_NAME.put(name, new WeakReference<>(created));
            return created;
        }
    }

    /** @throws IllegalArgumentException if an option makes no sense for a throwaway database */
    static void requireSupported(Set<String> memberOptions) {
        Set<String> others = new TreeSet<>(memberOptions);
        others.removeAll(OPTIONS);
        if (!others.isEmpty()) {
            throw new IllegalArgumentException("A throwaway database starts empty and has no network. Remove "
                    + String.join(" and ", others) + " from its options, or name a data directory, as in "
                    + DriverUrl.PREFIX + "./data.");
        }
    }

    @Override
    public DriverProvider database(DriverUrl url) {
        requireShared("PandoDriver.database()");
        DECLARED.add(this);
        return embedded.database(url);
    }

    @Override
    public Connection connect(DriverUrl url) throws InterruptedException, SQLException {
        mutex.lockInterruptibly();
        try {
            Run live = liveRun();
            Run current = live == null ? begin(url, Raft.options()) : live;
            Object user = new Object();
            current.users.add(user);
            try {
                return embedded.connect(url.in(current.directory.data()), () -> release(current, user));
            } catch (InterruptedException | SQLException | RuntimeException | Error e) {
                release(current, user);
                throw e;
            }
        } finally {
            mutex.unlock();
        }
    }

    @Override
    public void export(DriverUrl url, Path file) throws InterruptedException, SQLException {
        requireShared("PandoDriver.export()");
        Object user = new Object();
        Run current = useExisting(user);
        try {
            embedded.export(url.in(current.directory.data()), file);
        } finally {
            release(current, user);
        }
    }

    private Run useExisting(Object user) throws InterruptedException {
        mutex.lockInterruptibly();
        try {
            Run current = liveRun();
            if (current == null) {
                throw new IllegalStateException(
                        "The throwaway database does not exist. Export it before its last connection closes.");
            }
            current.users.add(user);
            return current;
        } finally {
            mutex.unlock();
        }
    }

    @Override
    public Member start(DriverUrl url, RaftOptions own) {
        requireShared("PandoDriver.start(), which the Spring Boot starter also calls,");
        mutex.lock();
        try {
            if (liveRun() != null) {
                throw new IllegalStateException("The throwaway database is already running. Start it before the first"
                        + " connection, call PandoDriver.stop(url) first, or give each one its own name, as in "
                        + MemoryName.SHARED_EXAMPLE + ".");
            }
            Run started = begin(url, own);
            started.users.add(own);
            return started.member;
        } finally {
            mutex.unlock();
        }
    }

    /** Ignores the framework's place in a cluster, so that a test which replaces only the URL stays out of that. */
    @Override
    public Member startForFramework(DriverUrl url, RaftOptions own, Map<String, String> defaults) {
        return start(url, own);
    }

    @Override
    public void stop() {
        mutex.lock();
        try {
            if (run != null) {
                end(run);
            }
        } finally {
            mutex.unlock();
        }
    }

    @Override
    public void stopAndDisown() {
        stop();
    }

    private void requireShared(String call) {
        if (!name.isShared()) {
            throw new IllegalArgumentException("Each connection to this URL has its own database, so " + call
                    + " cannot reach any. Use a shared one, as in " + MemoryName.SHARED_EXAMPLE + ".");
        }
    }

    /** Returns null if the database does not exist, after ending one whose member has stopped. Holds the mutex. */
    private @Nullable Run liveRun() {
        if (run != null && run.member.closed().isDone()) {
            end(run);
        }
        return run;
    }

    /** Called under the mutex. The member has no shutdown hook, so it serves the application's hooks to the end. */
    private Run begin(DriverUrl url, RaftOptions own) {
        ScratchDirectory directory = ScratchDirectory.create();
        Member member;
        try {
            RaftOptions options = isolated(own).disk(directory.disk());
            member = embedded.startThrowaway(url.in(directory.data()), options);
        } catch (RuntimeException | Error e) {
            directory.delete();
            throw e;
        }
        directory.onStarted();
        Run started = new Run(directory, member, new HashSet<>());
        run = started;
        // The application may close the member itself. This action also keeps a running database in BY_NAME.
        CompletableFuture<?> _ = member.closed().whenCompleteAsync((done, failure) -> endIfCurrent(started));
        return started;
    }

    /** Returns the state machines and their limits, without the options that concern a network or stored data. */
    private static RaftOptions isolated(RaftOptions own) {
        RaftOptions options = Raft.options()
                .segmentBytes(SEGMENT_BYTES)
                .scrubBytesPerSecond(0)
                .maxEntryBytes(own.maxEntryBytes())
                .maxPendingBytes(own.maxPendingBytes())
                .appendTimeout(own.appendTimeout());
        for (RegisteredMachine<?, ?> machine : own.machines()) {
            options = register(options, machine);
        }
        return options;
    }

    private static <C, R> RaftOptions register(RaftOptions options, RegisteredMachine<C, R> machine) {
        return options.machine(machine.type(), machine.factory());
    }

    private void release(Run used, Object user) {
        mutex.lock();
        try {
            used.users.remove(user);
            if (used.users.isEmpty()) {
                endIfCurrent(used);
            }
        } finally {
            mutex.unlock();
        }
    }

    /** A connection may outlive its run, and must then not end a later one. */
    private void endIfCurrent(Run ended) {
        mutex.lock();
        try {
            if (ended.equals(run)) {
                end(ended);
            }
        } finally {
            mutex.unlock();
        }
    }

    /** Called under the mutex. */
    private void end(Run ended) {
        run = null;
        try {
            embedded.stopAndDisown();
        } catch (RaftException e) {
            log.warn("The member of a throwaway database did not stop gracefully. Its files are deleted anyway.", e);
        } finally {
            ended.directory.delete();
        }
    }
}
