package dev.pando.recipes;

import dev.pando.CommandContext;
import dev.pando.recipes.quota.LimitedMachine;
import dev.pando.recipes.table.ExpiringTable;
import dev.pando.recipes.time.Deadlines;
import dev.pando.recipes.wire.Wire;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The state machine behind {@link ReplicatedLock}. A fencing token is the log index of the command that asked for the
 * lock. A lock passes straight to the first waiter, so a lock with waiters is never free and its tokens only increase.
 *
 * <p>A session loses all its places when its client disconnects, when its member restarts, or when it lets one of its
 * leases expire. A caller that is still alive then takes its place again.
 */
final class LockMachine extends LimitedMachine<LockCommand, LockCommand.Result> {
    /** The snapshot format that has waiters. Without any, the snapshot is just the table, which has format 1. */
    private static final int FORMAT_WITH_WAITERS = 2;

    /** Marks the content of a format 3 snapshot in which waiters and holders have sessions. */
    private static final int WITH_SESSIONS = 3;

    /** A page of locks ends once it has this size, as the quota counts it. */
    private static final int MAX_PAGE_BYTES = 4 << 20;

    private static final int MAX_LISTED_WAITERS = 100;
    private static final int MAX_LISTED_WAITER_CHARS = 64 << 10;

    private final ExpiringTable<LockHolder> holders =
            new ExpiringTable<>(LockHolder.FORMAT, (name, holder) -> LockWaiters.sizeOf(name, holder.owner()));
    private final LockWaiters waiters = new LockWaiters();

    /** By lock, the session of a holder that has one. */
    private final SortedMap<String, Long> holderSessions = new TreeMap<>();

    LockMachine() {
        super("lock table");
    }

    @Override
    public LockCommand.Result apply(CommandContext context, LockCommand command) {
        onDeadline(context); // results must not depend on whether the runtime has called it
        if (command instanceof LockCommand.Acquire acquire) {
            return acquire(context, acquire, LockWaiters.NO_SESSION, 0);
        } else if (command instanceof LockCommand.SessionAcquire acquire) {
            return acquire(context, acquire.request(), context.session(), acquire.formerToken());
        } else if (command instanceof LockCommand.RenewAll all) {
            return renewAll(context, all.renewals());
        } else if (command instanceof LockCommand.Confirm confirm) {
            return confirm(context, confirm.renewal(), confirm.owner());
        } else if (command instanceof LockCommand.Detach detach) {
            LockCommand.Result renewed = apply(context, detach.renewal());
            if (renewed.done()) {
                holderSessions.remove(detach.renewal().name());
            }
            return renewed;
        } else if (command instanceof LockCommand.LeaveQueues leave) {
            leaveQueues(context, leave.session());
        } else if (command instanceof LockCommand.SetQuota quota) {
            change(quota.change());
        }
        LockHolder before = holders.find(command.name());
        if (command instanceof LockCommand.TryLock lock && before == null) {
            requireCapacity(LockWaiters.sizeOf(lock.name(), lock.owner()));
            return hold(context, lock.name(), lock.owner(), context.index(), lock.leaseMs());
        }
        if (command instanceof LockCommand.Renew renew && before != null && before.token() == renew.token()) {
            return hold(context, renew.name(), before.owner(), before.token(), renew.leaseMs());
        }
        if (command instanceof LockCommand.Unlock unlock) {
            if (before != null && before.token() == unlock.token()) {
                holders.remove(unlock.name());
                return new LockCommand.Result(true, grantToNext(context, unlock.name()));
            }
            Optional.ofNullable(waiters.find(unlock.name(), unlock.token()))
                    .ifPresent(waiter -> leave(context, waiter));
        }
        return new LockCommand.Result(false, before);
    }

    private LockCommand.Result confirm(CommandContext context, LockCommand.Renew renewal, String owner) {
        LockCommand.Result renewed = apply(context, renewal);
        return renewed.done() ? renewed : new LockCommand.Result(false, new LockHolder(owner, renewal.token(), 0));
    }

    private LockCommand.Result renewAll(CommandContext context, List<LockCommand.Renew> renewals) {
        List<Boolean> renewed = new ArrayList<>();
        for (LockCommand.Renew renewal : renewals) {
            renewed.add(apply(context, renewal).done());
        }
        return renewed.contains(false)
                ? new LockCommand.Result(false, null, List.of(), List.copyOf(renewed))
                : new LockCommand.Result(true, null);
    }

    private LockCommand.Result acquire(
            CommandContext context, LockCommand.Acquire request, long session, long formerToken) {
        String name = request.name();
        LockHolder holder = holders.find(name);
        if (holder != null && request.timeoutMs() <= 0) {
            return new LockCommand.Result(false, null);
        }
        requireCapacity(LockWaiters.sizeOf(name, request.owner()));
        boolean isResumed = holder != null
                && holder.token() < formerToken
                && formerToken < context.index()
                && waiters.find(name, formerToken) == null;
        long token = isResumed ? formerToken : context.index();
        long givesUpAtMs = Deadlines.after(context.timeMs(), request.timeoutMs());
        LockWaiters.Waiter waiter =
                new LockWaiters.Waiter(name, request.owner(), token, request.grantMs(), givesUpAtMs, session);
        if (holder == null) {
            return grant(context, waiter);
        }
        waiters.add(waiter);
        long expiresAtMs = Deadlines.after(context.timeMs(), request.grantMs());
        return new LockCommand.Result(false, new LockHolder(request.owner(), token, expiresAtMs));
    }

    /** Grants a free lock to its first waiter that has not given up, if any, and returns the new holder. */
    private @Nullable LockHolder grantToNext(CommandContext context, String name) {
        holderSessions.remove(name);
        for (LockWaiters.Waiter next = waiters.first(name); next != null; next = waiters.first(name)) {
            leave(context, next);
            if (next.givesUpAtMs() > context.timeMs()) {
                return grant(context, next).holder();
            }
        }
        return null;
    }

    private LockCommand.Result grant(CommandContext context, LockWaiters.Waiter waiter) {
        if (waiter.session() != LockWaiters.NO_SESSION) {
            holderSessions.put(waiter.lock(), waiter.session());
        }
        return hold(context, waiter.lock(), waiter.owner(), waiter.token(), waiter.grantMs());
    }

    private void leaveQueues(CommandContext context, long session) {
        waiters.of(session).forEach(waiter -> leave(context, waiter));
    }

    private void leave(CommandContext context, LockWaiters.Waiter waiter) {
        waiters.remove(waiter);
        context.wake(Long.toString(waiter.token()));
    }

    private LockCommand.Result hold(CommandContext context, String name, String owner, long token, long leaseMs) {
        LockHolder holder = new LockHolder(owner, token, Deadlines.after(context.timeMs(), leaseMs));
        holders.put(name, holder);
        return new LockCommand.Result(true, holder);
    }

    @Override
    @SuppressWarnings("NullAway") // a query's result may be null
    public LockCommand.@Nullable Result query(LockCommand query) {
        if (query instanceof LockCommand.Listing listing) {
            return new LockCommand.Result(true, null, page(listing));
        }
        LockHolder holder = holders.find(query.name());
        if (query instanceof LockCommand.Turn turn && (holder == null || holder.token() != turn.token())) {
            return waiters.find(turn.name(), turn.token()) != null ? null : new LockCommand.Result(false, null);
        }
        return new LockCommand.Result(holder != null, holder);
    }

    private List<LockStatus> page(LockCommand.Listing listing) {
        List<LockStatus> page = new ArrayList<>();
        long[] pageBytes = {0};
        holders.scan(listing.first(), (name, holder) -> {
            if (!name.startsWith(listing.prefix())) {
                return false;
            }
            LockStatus lock = status(name, holder);
            page.add(lock);
            pageBytes[0] += LockWaiters.sizeOf(name, holder.owner());
            lock.waiters().forEach(owner -> pageBytes[0] += LockWaiters.sizeOf("", owner));
            return page.size() < listing.limit() && pageBytes[0] < MAX_PAGE_BYTES;
        });
        return List.copyOf(page);
    }

    private LockStatus status(String name, LockHolder holder) {
        Collection<LockWaiters.Waiter> queue = waiters.waitingFor(name);
        List<String> owners = new ArrayList<>();
        long chars = 0;
        for (LockWaiters.Waiter waiter : queue) {
            if (owners.size() == MAX_LISTED_WAITERS || chars >= MAX_LISTED_WAITER_CHARS) {
                break;
            }
            owners.add(waiter.owner());
            chars += waiter.owner().length();
        }
        return new LockStatus(name, holder, queue.size(), owners);
    }

    @Override
    public Optional<String> waitKey(LockCommand query) {
        return waiterOf(query).map(waiter -> Long.toString(waiter.token()));
    }

    @Override
    public Optional<LockCommand> commandIfAbandoned(LockCommand query) {
        return waiterOf(query)
                .filter(waiter -> waiter.session() != LockWaiters.NO_SESSION)
                .map(waiter -> new LockCommand.LeaveQueues(waiter.session()));
    }

    @Override
    public Map<Long, LockCommand> commandsIfSessionsEnded() {
        Map<Long, LockCommand> commands = new TreeMap<>();
        waiters.sessions().forEach(session -> commands.put(session, new LockCommand.LeaveQueues(session)));
        return commands;
    }

    private Optional<LockWaiters.Waiter> waiterOf(LockCommand query) {
        return Optional.ofNullable(
                query instanceof LockCommand.Turn turn ? waiters.find(turn.name(), turn.token()) : null);
    }

    @Override
    protected long bytes() {
        return holders.bytes() + waiters.bytes();
    }

    @Override
    public long nextDeadlineMs() {
        return holders.nextDeadlineMs();
    }

    @Override
    public void onDeadline(CommandContext context) {
        holders.expire(context.timeMs(), (name, holder) -> {
            leaveQueues(context, holderSessions.getOrDefault(name, LockWaiters.NO_SESSION));
            grantToNext(context, name);
        });
    }

    @Override
    protected boolean needsFormatThree() {
        return waiters.hasSessions() || !holderSessions.isEmpty();
    }

    @Override
    protected View contentView() {
        View table = holders.view()::writeTo;
        List<LockWaiters.Waiter> queued = waiters.all();
        boolean withSessions = needsFormatThree();
        List<Map.Entry<String, Long>> sessions =
                holderSessions.entrySet().stream().map(Map.Entry::copyOf).toList();
        return out -> {
            DataOutputStream data = new DataOutputStream(out);
            if (withSessions || !queued.isEmpty()) {
                data.write(withSessions ? WITH_SESSIONS : FORMAT_WITH_WAITERS);
                Wire.writeList(data, queued, (waiter, target) -> waiter.write(target, withSessions));
            }
            if (withSessions) {
                Wire.writeList(data, sessions, (holder, target) -> {
                    Wire.writeText(target, holder.getKey());
                    target.writeLong(holder.getValue());
                });
            }
            table.writeTo(out);
        };
    }

    @Override
    protected void restoreContent(InputStream in) throws IOException {
        PushbackInputStream source = new PushbackInputStream(in);
        DataInputStream data = new DataInputStream(source);
        int format = data.readUnsignedByte();
        boolean withSessions = format == WITH_SESSIONS;
        waiters.clear();
        holderSessions.clear();
        if (withSessions || format == FORMAT_WITH_WAITERS) {
            Wire.readList(data, each -> LockWaiters.Waiter.read(each, withSessions))
                    .forEach(waiters::add);
        } else {
            source.unread(format);
        }
        for (long left = withSessions ? Wire.readNumber(data) : 0; left > 0; left--) {
            holderSessions.put(Wire.readText(data), data.readLong());
        }
        holders.restore(source);
    }
}
