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

/** The commands and queries of a {@link ReplicatedQueue}. */
sealed interface QueueCommand {
    CompactCodec<QueueCommand> CODEC = new Format();

    record SetQuota(QuotaChange change) implements QueueCommand {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Offer(byte[] bytes) implements QueueCommand {}

    record Take(long leaseMs) implements QueueCommand {}

    record Renew(long token, long leaseMs) implements QueueCommand {}

    /** A renewal whose result has the item, and the token as its number. Needs protocol level 4. */
    record ConfirmTake(long token, long leaseMs) implements QueueCommand {}

    record Done(long token) implements QueueCommand {}

    record GiveBack(long token) implements QueueCommand {}

    /** Queries the number of items. */
    record Size() implements QueueCommand {}

    /** Queries the number of items in each state. */
    record Status() implements QueueCommand {}

    /** The commands and queries that need protocol level 2. */
    sealed interface Level2 extends QueueCommand {}

    record GiveBackLater(long token, long delayMs) implements Level2 {}

    /** Gives back an item that reached no consumer, without counting the delivery. */
    record UndoTake(long token) implements Level2 {}

    /** @param max the limit, or 0 for none */
    record LimitDeliveries(long max) implements Level2 {}

    record Requeue(long id) implements Level2 {}

    record Discard(long id) implements Level2 {}

    /** Queries the number of items that can be taken. The result is null if there are none. */
    record Available() implements Level2 {}

    /** Queries a page of the dead letters. */
    record DeadLetters(long afterId, long limit) implements Level2 {}

    /**
     * The result of a command or query.
     *
     * @param number the id of the offered item, the token to confirm, or a number of items
     * @param item the item that was taken, otherwise null
     * @param page the dead letters that were queried, otherwise empty
     * @param status the status that was queried, otherwise null
     */
    record Result(
            boolean done,
            long number,
            @Nullable QueueItem item,
            List<QueueItem> page,
            @Nullable QueueStatus status) {
        private static final int NO_ITEM = 0;
        private static final int ONE_ITEM = 1;
        private static final int PAGE = 2;
        private static final int STATUS = 3;

        static final CompactCodec<Result> CODEC = new CompactCodec<>() {
            @Override
            protected void write(Result result, DataOutput out) throws IOException {
                out.writeBoolean(result.done);
                Wire.writeNumber(out, result.number);
                QueueItem item = result.item;
                if (item != null) {
                    out.writeByte(ONE_ITEM);
                    writeItem(item, out);
                } else if (result.status != null) {
                    out.writeByte(STATUS);
                    result.status.write(out);
                } else if (result.page.isEmpty()) {
                    out.writeByte(NO_ITEM);
                } else {
                    out.writeByte(PAGE);
                    Wire.writeList(out, result.page, Result::writeItem);
                }
            }

            @Override
            protected Result read(DataInput in) throws IOException {
                boolean done = in.readBoolean();
                long number = Wire.readNumber(in);
                int content = in.readUnsignedByte();
                if (content == STATUS) {
                    return new Result(done, number, null, List.of(), QueueStatus.read(in));
                }
                if (content != PAGE) {
                    return new Result(done, number, content == NO_ITEM ? null : readItem(in));
                }
                return new Result(done, number, null, List.copyOf(Wire.readList(in, Result::readItem)));
            }
        };

        Result(boolean done, long number, @Nullable QueueItem item) {
            this(done, number, item, List.of());
        }

        Result(boolean done, long number, @Nullable QueueItem item, List<QueueItem> page) {
            this(done, number, item, page, null);
        }

        private static void writeItem(QueueItem item, DataOutput out) throws IOException {
            Wire.writeNumber(out, item.id());
            Wire.writeNumber(out, item.token());
            Wire.writeNumber(out, item.takes());
            Wire.writeBytes(out, item.shared());
        }

        private static QueueItem readItem(DataInput in) throws IOException {
            return new QueueItem(Wire.readNumber(in), Wire.readNumber(in), Wire.readNumber(in), Wire.readBytes(in));
        }
    }

    /** Encodes a command as a type letter followed by its fields. */
    final class Format extends CompactCodec<QueueCommand> {
        private Format() {}

        @Override
        public AccessRole requiredRole(byte[] encoded, AccessRole usual) {
            return switch (typeOf(encoded)) {
                case QuotaChange.TYPE, 'm' -> AccessRole.ADMIN; // 'm' is LimitDeliveries
                case 'a' -> AccessRole.WRITE; // only a take waits for Available, and must end with its role
                default -> usual;
            };
        }

        @Override
        public boolean requiresAdminOfEverything(byte[] encoded) {
            return typeOf(encoded) == QuotaChange.TYPE;
        }

        @Override
        public String auditAction(byte[] encoded) {
            QueueCommand command = decode(encoded);
            if (command instanceof LimitDeliveries limit) {
                return "set delivery limit to " + limit.max();
            }
            return command instanceof SetQuota set ? set.change().describe() : super.auditAction(encoded);
        }

        @Override
        public boolean isUrgent(QueueCommand command) {
            return command instanceof Renew
                    || command instanceof ConfirmTake
                    || command instanceof Done
                    || command instanceof GiveBack
                    || command instanceof GiveBackLater
                    || command instanceof UndoTake;
        }

        @Override
        public int requiredProtocolLevel(QueueCommand command) {
            if (command instanceof SetQuota) {
                return RecipeLevel.QUOTAS;
            }
            if (command instanceof ConfirmTake) {
                return RecipeLevel.CONFIRMED_WAITS;
            }
            return command instanceof Level2 ? RecipeLevel.QUEUE_EXTENSIONS : 1;
        }

        @Override
        protected void write(QueueCommand command, DataOutput out) throws IOException {
            if (command instanceof SetQuota quota) {
                quota.change().write(out);
            } else if (command instanceof Offer offer) {
                out.writeByte('o');
                Wire.writeBytes(out, offer.bytes());
            } else if (command instanceof Take take) {
                write(out, 't', take.leaseMs());
            } else if (command instanceof Renew renew) {
                write(out, 'r', renew.token());
                Wire.writeNumber(out, renew.leaseMs());
            } else if (command instanceof ConfirmTake confirm) {
                write(out, 'T', confirm.token());
                Wire.writeNumber(out, confirm.leaseMs());
            } else if (command instanceof Done done) {
                write(out, 'd', done.token());
            } else if (command instanceof GiveBack back) {
                write(out, 'g', back.token());
            } else if (command instanceof GiveBackLater back) {
                write(out, 'b', back.token());
                Wire.writeNumber(out, back.delayMs());
            } else if (command instanceof UndoTake undo) {
                write(out, 'u', undo.token());
            } else if (command instanceof LimitDeliveries limit) {
                write(out, 'm', limit.max());
            } else if (command instanceof Requeue requeue) {
                write(out, 'q', requeue.id());
            } else if (command instanceof Discard discard) {
                write(out, 'x', discard.id());
            } else if (command instanceof Status) {
                out.writeByte('c');
            } else if (command instanceof DeadLetters page) {
                write(out, 'l', page.afterId());
                Wire.writeNumber(out, page.limit());
            } else {
                out.writeByte(command instanceof Available ? 'a' : 's');
            }
        }

        private static void write(DataOutput out, char kind, long firstField) throws IOException {
            out.writeByte(kind);
            Wire.writeNumber(out, firstField);
        }

        @Override
        protected QueueCommand read(DataInput in) throws IOException {
            int kind = in.readByte();
            return switch (kind) {
                case QuotaChange.TYPE -> new SetQuota(QuotaChange.read(in));
                case 'o' -> new Offer(Wire.readBytes(in));
                case 't' -> new Take(Wire.readNumber(in));
                case 'r' -> new Renew(Wire.readNumber(in), Wire.readNumber(in));
                case 'T' -> new ConfirmTake(Wire.readNumber(in), Wire.readNumber(in));
                case 'd' -> new Done(Wire.readNumber(in));
                case 'g' -> new GiveBack(Wire.readNumber(in));
                case 's' -> new Size();
                case 'c' -> new Status();
                case 'b' -> new GiveBackLater(Wire.readNumber(in), Wire.readNumber(in));
                case 'u' -> new UndoTake(Wire.readNumber(in));
                case 'm' -> new LimitDeliveries(Wire.readNumber(in));
                case 'q' -> new Requeue(Wire.readNumber(in));
                case 'x' -> new Discard(Wire.readNumber(in));
                case 'l' -> new DeadLetters(Wire.readNumber(in), Wire.readNumber(in));
                case 'a' -> new Available();
                default -> throw new IOException("Unknown queue command type " + kind + ".");
            };
        }
    }
}
