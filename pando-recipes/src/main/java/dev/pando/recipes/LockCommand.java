package dev.pando.recipes;

import dev.pando.AccessRole;
import dev.pando.recipes.call.RecipeLevel;
import dev.pando.recipes.quota.QuotaChange;
import dev.pando.recipes.wire.CompactCodec;
import dev.pando.recipes.wire.Wire;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands and queries of the lock state machine. */
sealed interface LockCommand {
    CompactCodec<LockCommand> CODEC = new Format();

    record SetQuota(QuotaChange change) implements LockCommand {}

    /** Returns the lock's name; empty if the command concerns no single lock. */
    default String name() {
        return "";
    }

    record TryLock(String name, String owner, long leaseMs) implements LockCommand {}

    record Renew(String name, long token, long leaseMs) implements LockCommand {}

    /** Applies several renewals, each independently. Is done if all succeed. Needs protocol level 4. */
    record RenewAll(List<Renew> renewals) implements LockCommand {}

    /** Releases a lock, or gives up a place in its queue. */
    record Unlock(String name, long token) implements LockCommand {}

    /** Queries a lock's holder. */
    record Lookup(String name) implements LockCommand {}

    /** Queries a page of the held locks that have a prefix, from the name {@code first} on. */
    record Listing(String prefix, String first, int limit) implements LockCommand {}

    /**
     * Acquires a lock if it is free, and otherwise joins its queue, unless the timeout is 0. The result's holder is the
     * caller as if the lock had been free, or null if the caller did not join. Needs protocol level 2.
     */
    record Acquire(String name, String owner, long leaseMs, long timeoutMs) implements LockCommand {
        /** Limits how long a caller that has died, or never learned its token, blocks the queue. Part of the format. */
        static final long MAX_GRANT_MS = 5_000;

        /** Returns the lease with which the lock is granted. The holder extends it to the whole lease. */
        long grantMs() {
            return Math.max(1, Math.min(leaseMs, MAX_GRANT_MS));
        }
    }

    /**
     * An {@link Acquire} whose place belongs to the caller's session. Needs protocol level 3.
     *
     * @param formerToken the place to take again if no later one has been served, or 0
     */
    record SessionAcquire(Acquire request, long formerToken) implements LockCommand {}

    /** A renewal after which the lock belongs to no session. Needs protocol level 3. */
    record Detach(Renew renewal) implements LockCommand {}

    /**
     * A renewal that ends a numbered wait. If it fails, the result's holder still has its owner and token, from which a
     * retry reconstructs this command. Needs protocol level 4.
     */
    record Confirm(Renew renewal, String owner) implements LockCommand {}

    /** Gives up all places of a session, but none of its locks. Needs protocol level 3. */
    record LeaveQueues(long session) implements LockCommand {}

    /**
     * Queries a waiter's turn. The result is null while the waiter is queued, and has a holder only if that is the
     * waiter. Needs protocol level 2.
     */
    record Turn(String name, long token) implements LockCommand {}

    /**
     * The result of a command or query.
     *
     * @param holder the lock's holder afterwards, or null if it is free
     * @param page the locks that were listed, otherwise empty
     * @param renewed the outcome of each renewal of a {@link RenewAll} that is not done, otherwise empty
     */
    record Result(boolean done, @Nullable LockHolder holder, List<LockStatus> page, List<Boolean> renewed) {
        /** Takes the position of the boolean that announces a holder. */
        private static final int PAGE = 2;

        /** Takes the same position as {@link #PAGE}. */
        private static final int RENEWED = 3;

        static final CompactCodec<Result> CODEC = new CompactCodec<>() {
            @Override
            protected void write(Result result, DataOutput out) throws IOException {
                out.writeBoolean(result.done);
                if (!result.page.isEmpty()) {
                    out.writeByte(PAGE);
                    Wire.writeList(out, result.page, LockStatus::write);
                    return;
                }
                if (!result.renewed.isEmpty()) {
                    out.writeByte(RENEWED);
                    Wire.writeList(out, result.renewed, (isRenewed, target) -> target.writeBoolean(isRenewed));
                    return;
                }
                LockHolder holder = result.holder;
                out.writeBoolean(holder != null);
                if (holder != null) {
                    LockHolder.FORMAT.write(holder, out);
                }
            }

            @Override
            protected Result read(DataInput in) throws IOException {
                boolean done = in.readBoolean();
                int content = in.readUnsignedByte();
                if (content == RENEWED) {
                    return new Result(done, null, List.of(), List.copyOf(Wire.readList(in, DataInput::readBoolean)));
                }
                return content == PAGE
                        ? new Result(done, null, List.copyOf(Wire.readList(in, LockStatus::read)))
                        : new Result(done, content == 0 ? null : LockHolder.FORMAT.read(in));
            }
        };

        Result(boolean done, @Nullable LockHolder holder, List<LockStatus> page) {
            this(done, holder, page, List.of());
        }

        Result(boolean done, @Nullable LockHolder holder) {
            this(done, holder, List.of());
        }
    }

    /** Encodes a command as a type letter followed by its fields. */
    final class Format extends CompactCodec<LockCommand> {
        private Format() {}

        @Override
        public AccessRole requiredRole(byte[] encoded, AccessRole usual) {
            return switch (typeOf(encoded)) {
                case QuotaChange.TYPE -> AccessRole.ADMIN;
                case 'w' -> AccessRole.WRITE; // abandoning a Turn removes the waiter from its queues
                default -> usual;
            };
        }

        @Override
        public boolean requiresAdminOfEverything(byte[] encoded) {
            return typeOf(encoded) == QuotaChange.TYPE;
        }

        @Override
        public String auditAction(byte[] encoded) {
            return decode(encoded) instanceof SetQuota set ? set.change().describe() : super.auditAction(encoded);
        }

        @Override
        public boolean isUrgent(LockCommand command) {
            return command instanceof Renew
                    || command instanceof RenewAll
                    || command instanceof Confirm
                    || command instanceof Detach
                    || command instanceof Unlock;
        }

        @Override
        public int requiredProtocolLevel(LockCommand command) {
            if (command instanceof SetQuota) {
                return RecipeLevel.QUOTAS;
            }
            if (command instanceof RenewAll) {
                return RecipeLevel.BATCHED_RENEWALS;
            }
            if (command instanceof Confirm) {
                return RecipeLevel.CONFIRMED_WAITS;
            }
            if (command instanceof Detach || command instanceof SessionAcquire || command instanceof LeaveQueues) {
                return RecipeLevel.LOCK_SESSIONS;
            }
            return command instanceof Acquire || command instanceof Turn ? RecipeLevel.LOCK_WAITERS : 1;
        }

        @Override
        protected void write(LockCommand command, DataOutput out) throws IOException {
            if (command instanceof SetQuota quota) {
                quota.change().write(out);
            } else if (command instanceof TryLock lock) {
                out.writeByte('t');
                Wire.writeText(out, lock.name());
                Wire.writeText(out, lock.owner());
                Wire.writeNumber(out, lock.leaseMs());
            } else if (command instanceof Renew renew) {
                out.writeByte('r');
                writeFields(renew, out);
            } else if (command instanceof RenewAll all) {
                out.writeByte('b');
                Wire.writeList(out, all.renewals(), Format::writeFields);
            } else if (command instanceof Confirm confirm) {
                out.writeByte('C');
                writeFields(confirm.renewal(), out);
                Wire.writeText(out, confirm.owner());
            } else if (command instanceof Detach detach) {
                out.writeByte('R');
                writeFields(detach.renewal(), out);
            } else if (command instanceof Unlock unlock) {
                out.writeByte('u');
                Wire.writeText(out, unlock.name());
                Wire.writeNumber(out, unlock.token());
            } else if (command instanceof Acquire acquire) {
                out.writeByte('a');
                writeFields(acquire, out);
            } else if (command instanceof SessionAcquire acquire) {
                out.writeByte('A');
                writeFields(acquire.request(), out);
                Wire.writeNumber(out, acquire.formerToken());
            } else if (command instanceof LeaveQueues leave) {
                out.writeByte('x');
                out.writeLong(leave.session());
            } else if (command instanceof Listing listing) {
                out.writeByte('p');
                Wire.writeText(out, listing.prefix());
                Wire.writeText(out, listing.first());
                out.writeInt(listing.limit());
            } else if (command instanceof Turn turn) {
                out.writeByte('w');
                Wire.writeText(out, turn.name());
                Wire.writeNumber(out, turn.token());
            } else {
                out.writeByte('l');
                Wire.writeText(out, command.name());
            }
        }

        private static void writeFields(Acquire acquire, DataOutput out) throws IOException {
            Wire.writeText(out, acquire.name());
            Wire.writeText(out, acquire.owner());
            Wire.writeNumber(out, acquire.leaseMs());
            Wire.writeNumber(out, acquire.timeoutMs());
        }

        private static void writeFields(Renew renew, DataOutput out) throws IOException {
            Wire.writeText(out, renew.name());
            Wire.writeNumber(out, renew.token());
            Wire.writeNumber(out, renew.leaseMs());
        }

        private static Renew readRenew(DataInput in) throws IOException {
            return new Renew(Wire.readText(in), Wire.readNumber(in), Wire.readNumber(in));
        }

        private static Acquire readAcquire(DataInput in) throws IOException {
            return new Acquire(Wire.readText(in), Wire.readText(in), Wire.readNumber(in), Wire.readNumber(in));
        }

        @Override
        protected LockCommand read(DataInput in) throws IOException {
            int kind = in.readByte();
            return switch (kind) {
                case QuotaChange.TYPE -> new SetQuota(QuotaChange.read(in));
                case 't' -> new TryLock(Wire.readText(in), Wire.readText(in), Wire.readNumber(in));
                case 'r' -> readRenew(in);
                case 'b' -> new RenewAll(Wire.readList(in, Format::readRenew));
                case 'C' -> new Confirm(readRenew(in), Wire.readText(in));
                case 'R' -> new Detach(readRenew(in));
                case 'u' -> new Unlock(Wire.readText(in), Wire.readNumber(in));
                case 'l' -> new Lookup(Wire.readText(in));
                case 'p' -> new Listing(Wire.readText(in), Wire.readText(in), in.readInt());
                case 'a' -> readAcquire(in);
                case 'A' -> new SessionAcquire(readAcquire(in), Wire.readNumber(in));
                case 'x' -> new LeaveQueues(in.readLong());
                case 'w' -> new Turn(Wire.readText(in), Wire.readNumber(in));
                default -> throw new IOException("Unknown lock command type " + kind + ".");
            };
        }
    }
}
