package dev.pando.jdbc.internal.store;

import dev.pando.AccessRole;
import dev.pando.CommandContext;
import dev.pando.MachineContext;
import dev.pando.RaftOptions;
import dev.pando.service.Command;
import dev.pando.service.Query;
import dev.pando.service.Service;
import dev.pando.service.TransactionalStore;
import dev.pando.service.store.StoreProvider;
import dev.pando.sqlite.internal.connection.DatabaseOptions;
import java.time.Duration;
import java.util.function.Consumer;

/** Declares the service through which the driver's members lock and commit. Stateless. */
public final class DriverService {
    /** The leader repeats a transaction's statements, which have already met their own timeouts. */
    private static final Duration HANDLER_TIMEOUT = Duration.ofMinutes(10);

    private static final int MAX_OWNER_CHARS = 400;

    /** Requests or renews the write lock. */
    public record Lock(String owner, long leaseMs) implements Command<Turn> {
        public Lock {
            if (owner.isEmpty()
                    || owner.length() > MAX_OWNER_CHARS
                    || owner.lines().count() > 1
                    || leaseMs <= 0) {
                throw new IllegalArgumentException("A lock needs an owner of one line, and a positive lease.");
            }
        }
    }

    /** @param remainingMs the rest of the holder's lease */
    public record Turn(boolean isHolder, long remainingMs) {}

    /** Releases the write lock, or stops waiting for it. */
    public record Unlock(String owner) implements Command<Void> {}

    /**
     * Commits a transaction and releases the lock. Returns false, and changes nothing, if the database has changed or
     * another process has the lock.
     *
     * @param base the number of the last commit before the transaction
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Commit(String owner, long base, long dateMs, byte[] changes) implements Command<Boolean> {}

    /** Returns the holder of the write lock, or an empty string. The driver also uses it as a barrier. */
    public record Holder() implements Query<String> {}

    /** A commit has raw SQL, so an ordinary client must not send one. Members have every role. */
    public static final Service SERVICE = Service.named("jdbc")
            .command("lock", Lock.class)
            .command("unlock", Unlock.class)
            .command("commit", Commit.class)
            .query("holder", Holder.class)
            .requireRole(AccessRole.ADMIN, Lock.class)
            .requireRole(AccessRole.ADMIN, Unlock.class)
            .requireRole(AccessRole.ADMIN, Commit.class);

    private DriverService() {}

    /** @param onOpen receives each store that the member opens. It opens another after it has copied a checkpoint */
    public static RaftOptions register(RaftOptions options, DatabaseOptions database, Consumer<DriverStore> onOpen) {
        StoreProvider<Decision, WriteLock> provider = new StoreProvider<>() {
            @Override
            public int lastMigration() {
                return 0;
            }

            @Override
            public DriverStore open(MachineContext context) {
                DriverStore store = new DriverStore(context, database);
                onOpen.accept(store);
                return store;
            }
        };
        TransactionalStore<Decision, WriteLock> store = () -> provider;
        return SERVICE.transactional(store)
                .handlerTimeout(HANDLER_TIMEOUT)
                .onCommand(Lock.class, DriverService::lock)
                .onVoidCommand(Unlock.class, DriverService::unlock)
                .onCommand(Commit.class, DriverService::commit)
                .onQuery(Holder.class, (lock, query) -> lock.holder())
                .register(options);
    }

    private static Turn lock(Decision decision, Lock request, CommandContext context) {
        decision.lock =
                decision.lock.requestedBy(new WriteLock.Request(request.owner, request.leaseMs), context.timeMs());
        return new Turn(decision.lock.holder().equals(request.owner), decision.lock.expiresMs() - context.timeMs());
    }

    private static void unlock(Decision decision, Unlock request, CommandContext context) {
        decision.lock = decision.lock.without(request.owner, context.timeMs());
    }

    /** Every accepted transaction has run on exactly its predecessor's state, which makes all of them serializable. */
    private static boolean commit(Decision decision, Commit commit, CommandContext context) {
        if (commit.base != decision.head) {
            return false;
        }
        String holder = decision.lock.holder();
        if (!holder.isEmpty() && !holder.equals(commit.owner)) {
            return false; // the holder's transaction would fail instead
        }
        decision.accepted = commit;
        decision.lock = decision.lock.without(commit.owner, context.timeMs());
        return true;
    }
}
