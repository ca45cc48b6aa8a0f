package dev.pando.service.store;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.pando.internal.service.Attendance;
import dev.pando.service.Command;
import dev.pando.service.Query;
import org.jspecify.annotations.Nullable;

/**
 * An {@link EffectStore} whose data the JDBC driver's transactions write too. A <i>write lock</i> lets those and the
 * service's handlers take turns. Used on the state machine thread. Times are replicated.
 */
public interface SharedStore {
    /** Marks a command or a query that the store runs by itself, without a handler. */
    interface Request {}

    /**
     * A command with so many bytes that Base64 in JSON would be slow. Its class has a public constructor that reads the
     * result of {@link #toBytes} from a {@code ByteBuffer}.
     */
    interface BinaryRequest extends Request {
        /** Returns whether the command depends on protocol level 7. A leader of release 0.7 reads only JSON. */
        boolean mayTravelAsBytes();

        byte[] toBytes();
    }

    /** The result of a {@link Request}, and its changes. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Evaluated(@Nullable Object result, byte[] changes) {}

    /**
     * The response to a handler's request for its turn.
     *
     * @param waitMs 0 if the handler may run now. Otherwise, its caller retries after at most this time
     * @param changes those of the lock, which take effect whatever the handler does; empty if there are none
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Admission(long waitMs, byte[] changes) {}

    /**
     * The write lock, as one member has applied it.
     *
     * @param holder the address of the member whose transaction has the lock; empty if none has
     * @param heldMs for how long that member has had it
     * @param waiting the number of members, and of callers of commands, that wait for it
     * @param commit null unless the holder is committing a large or slow transaction
     */
    record LockStatus(
            String holder,
            long heldMs,
            int waiting,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable CommitProgress commit) {}

    /**
     * How far one member is with the commit of a large or slow transaction.
     *
     * @param step {@code receiving} the changes, {@code preparing} them, or {@code waiting} for the other members
     * @param bytes how much of the changes that step has covered
     */
    record CommitProgress(String step, long bytes, long totalBytes) {}

    /**
     * Begins the leader's evaluation of a batch, which takes the lock from members that are gone.
     *
     * @return the changes of the lock; empty if there are none
     */
    byte[] beginEvaluation(Attendance members, long timeMs);

    /**
     * Like {@link EffectStore#evaluate}, for a {@link Request}.
     *
     * @throws dev.pando.NotDoneException if the leader cannot run the request now, as when its disk is full
     */
    Evaluated evaluateOwn(Attempt attempt, Command<?> request, long timeMs);

    /** Runs a {@link Request} on the applied state. */
    Object readOwn(Query<?> request);

    /** @param session the caller of a command; 0 for a deadline */
    Admission admit(long session, long timeMs);

    /** Returns whether handlers may run after the running batch so far, or else on the applied state. */
    boolean isOpenToHandlers();

    /** Called by any thread. */
    LockStatus lockStatus();
}
