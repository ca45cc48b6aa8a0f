package dev.pando.recipes;

import dev.pando.CommandContext;
import dev.pando.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state machine behind {@link ReplicatedLock}. A fencing token is the log index of the command that asked for the
 * lock. A lock passes straight to the first waiter, so a lock with waiters is never free and its tokens only increase.
 */
final class LockMachine implements StateMachine<LockCommand, LockCommand.Result> {
    /** The snapshot format that has waiters. Without any, the snapshot is just the table, which has format 1. */
    private static final int FORMAT_WITH_WAITERS = 2;

    private final ExpiringTable<LockHolder> holders = new ExpiringTable<>(LockHolder.FORMAT);
    private final LockLines lines = new LockLines();

    @Override
    public LockCommand.Result apply(CommandContext context, LockCommand command) {
        onDeadline(context); // results must not depend on whether the runtime has called it
        LockHolder before = holders.find(command.name());
        if (command instanceof LockCommand.TryLock lock) {
            return before == null
                    ? hold(context, lock.name(), lock.owner(), context.index(), lock.leaseMs())
                    : new LockCommand.Result(false, before);
        }
        if (command instanceof LockCommand.Renew renew && before != null && before.token() == renew.token()) {
            return hold(context, renew.name(), before.owner(), before.token(), renew.leaseMs());
        }
        if (command instanceof LockCommand.Unlock unlock) {
            if (before != null && before.token() == unlock.token()) {
                holders.remove(unlock.name());
                return new LockCommand.Result(true, grantToNext(context, unlock.name()));
            }
            lines.remove(unlock.name(), unlock.token());
        }
        if (command instanceof LockCommand.Acquire acquire) {
            return before == null
                    ? hold(context, acquire.name(), acquire.owner(), context.index(), acquire.grantMs())
                    : join(context, acquire);
        }
        return new LockCommand.Result(false, before);
    }

    private LockCommand.Result join(CommandContext context, LockCommand.Acquire acquire) {
        if (acquire.timeoutMs() <= 0) {
            return new LockCommand.Result(false, null);
        }
        long givesUpAtMs = Deadlines.after(context.timeMs(), acquire.timeoutMs());
        lines.add(
                new LockLines.Waiter(acquire.name(), acquire.owner(), context.index(), acquire.grantMs(), givesUpAtMs));
        long expiresAtMs = Deadlines.after(context.timeMs(), acquire.grantMs());
        return new LockCommand.Result(false, new LockHolder(acquire.owner(), context.index(), expiresAtMs));
    }

    /** Grants a free lock to its first waiter, if any, and returns the new holder. */
    private @Nullable LockHolder grantToNext(CommandContext context, String name) {
        LockLines.Waiter next = lines.next(name, context.timeMs());
        return next == null
                ? null
                : hold(context, name, next.owner(), next.token(), next.grantMs())
                        .holder();
    }

    private LockCommand.Result hold(CommandContext context, String name, String owner, long token, long leaseMs) {
        LockHolder holder = new LockHolder(owner, token, Deadlines.after(context.timeMs(), leaseMs));
        holders.put(name, holder);
        return new LockCommand.Result(true, holder);
    }

    @Override
    @SuppressWarnings("NullAway") // a query's result may be null
    public LockCommand.@Nullable Result query(LockCommand query) {
        LockHolder holder = holders.find(query.name());
        if (query instanceof LockCommand.Turn turn && (holder == null || holder.token() != turn.token())) {
            return lines.contains(turn.name(), turn.token()) ? null : new LockCommand.Result(false, null);
        }
        return new LockCommand.Result(holder != null, holder);
    }

    @Override
    public long nextDeadlineMs() {
        return holders.nextDeadlineMs();
    }

    @Override
    public void onDeadline(CommandContext context) {
        holders.expire(context.timeMs(), (name, holder) -> grantToNext(context, name));
    }

    @Override
    public void snapshot(OutputStream out) throws IOException {
        currentView().writeTo(out);
    }

    @Override
    public Optional<View> view() {
        return Optional.of(currentView());
    }

    private View currentView() {
        View table = holders.view()::writeTo;
        List<LockLines.Waiter> waiters = lines.all();
        return out -> {
            if (!waiters.isEmpty()) {
                out.write(FORMAT_WITH_WAITERS);
                LockLines.write(waiters, new DataOutputStream(out));
            }
            table.writeTo(out);
        };
    }

    @Override
    public void restore(InputStream in) throws IOException {
        PushbackInputStream source = new PushbackInputStream(in);
        DataInputStream data = new DataInputStream(source);
        int format = data.readUnsignedByte();
        if (format < 1 || format > FORMAT_WITH_WAITERS) {
            throw new IOException("The snapshot of a lock or election has format " + format
                    + ", but this version of Pando reads only formats 1 and " + FORMAT_WITH_WAITERS + ".");
        }
        lines.clear();
        if (format == FORMAT_WITH_WAITERS) {
            lines.read(data);
        } else {
            source.unread(format);
        }
        holders.restore(source);
    }
}
