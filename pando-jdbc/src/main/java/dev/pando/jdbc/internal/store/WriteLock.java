package dev.pando.jdbc.internal.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The replicated state of the lock that lets one process write at a time. It only keeps transactions from failing: the
 * leader's check of each commit keeps them correct, whatever happens to the lock. Times are replicated. Immutable.
 *
 * <p>The application's command handlers wait in the same queue. They hold the lock together, for one <i>turn</i> in
 * which any handler may run. It lasts until each waiting session has resubmitted a command, or its lease has passed.
 *
 * @param queue the holder, and then the processes that wait, in the order of their requests
 * @param sinceMs when the holder received the lock
 * @param expiresMs when another process may take the lock from the holder
 */
public record WriteLock(List<Request> queue, long sinceMs, long expiresMs) {
    public static final WriteLock FREE = new WriteLock(List.of(), 0, 0);

    private static final String HANDLERS = "handlers ";

    /** How long transactions wait for the callers that were locked out to submit their commands again. */
    private static final long COMMAND_LEASE_MS = 1_000;

    /** Further sessions use the turn without a place in the queue, because each change replicates the queue. */
    private static final int MAX_WAITING_SESSIONS = 32;

    /** The expiry of a turn that waits for no command. Handlers still run until a transaction requests the lock. */
    private static final long SERVED = 0;

    /** Deadlines need no lease, because a batch runs them before any request can take the lock. */
    private static final Request DEADLINES = new Request(HANDLERS + 0, 0);

    /** @param owner identifies one run of a member, or the session of a command that waits for its turn */
    public record Request(String owner, long leaseMs) {
        private boolean isOfHandlers() {
            return areHandlers(owner);
        }
    }

    public static boolean areHandlers(String owner) {
        return owner.startsWith(HANDLERS);
    }

    /** Returns an empty string if the lock is free. */
    public String holder() {
        return queue.isEmpty() ? "" : queue.get(0).owner;
    }

    /** Like {@link #holder}, but empty too if the next request would take the lock from the service's handlers. */
    public String activeHolder() {
        return expiresMs == SERVED ? "" : holder();
    }

    /** Returns whether another process, or a handler, holds the lock or waits for it. */
    public boolean isWantedByOthers(String owner) {
        return queue.size() > (holder().equals(owner) ? 1 : 0);
    }

    boolean isOpenToHandlers() {
        return queue.isEmpty() || areHandlers(holder());
    }

    /** Returns the address of the member whose transaction has the lock, or an empty string. */
    public String holdingMember() {
        return isOpenToHandlers() ? "" : DeadOwners.addressOf(holder());
    }

    /**
     * Queues a handler behind a transaction. If it can run now instead, it leaves the queue.
     *
     * @param session the caller of a command; 0 for a deadline
     */
    WriteLock requestedByHandler(long session, long nowMs) {
        Request request = session == 0 ? DEADLINES : new Request(HANDLERS + session, COMMAND_LEASE_MS);
        WriteLock current = isOpenToHandlers() ? this : withoutExpired(nowMs);
        if (!current.isOpenToHandlers()) {
            boolean isFull = current.select(Request::isOfHandlers).size() >= MAX_WAITING_SESSIONS;
            return isFull ? current : current.adding(request, nowMs);
        }
        if (current.select(Request::isOfHandlers).size() == current.queue.size()) {
            return FREE;
        }
        List<Request> awaited =
                current.select(other -> other.isOfHandlers() && other.leaseMs > 0 && !other.equals(request));
        return current.handlersFirst(awaited, current.sinceMs, current.expiresMs);
    }

    /** Renews the holder's lease, or lets another process wait. That process first removes a holder that has expired. */
    public WriteLock requestedBy(Request request, long nowMs) {
        if (holder().equals(request.owner)) {
            return new WriteLock(queue, sinceMs, nowMs + request.leaseMs);
        }
        return withoutExpired(nowMs).adding(request, nowMs);
    }

    private WriteLock withoutExpired(long nowMs) {
        if (nowMs < expiresMs) {
            return this;
        }
        return isOpenToHandlers()
                ? grantedToFirst(select(request -> !request.isOfHandlers()), nowMs)
                : without(holder(), nowMs);
    }

    private WriteLock adding(Request request, long nowMs) {
        if (queue.stream().anyMatch(waiting -> waiting.owner.equals(request.owner))) {
            return this;
        }
        List<Request> longer = new ArrayList<>(queue);
        longer.add(request);
        return queue.isEmpty() ? grantedToFirst(longer, nowMs) : new WriteLock(longer, sinceMs, expiresMs);
    }

    /** Removes a process, whether it holds the lock or waits for it. */
    public WriteLock without(String owner, long nowMs) {
        List<Request> others = select(request -> !request.owner.equals(owner));
        return holder().equals(owner) ? grantedToFirst(others, nowMs) : new WriteLock(others, sinceMs, expiresMs);
    }

    private static WriteLock grantedToFirst(List<Request> queue, long nowMs) {
        if (queue.isEmpty()) {
            return FREE;
        }
        WriteLock granted = new WriteLock(queue, nowMs, nowMs + queue.get(0).leaseMs);
        if (!granted.isOpenToHandlers()) {
            return granted;
        }
        List<Request> awaited = granted.select(request -> request.isOfHandlers() && request.leaseMs > 0);
        return granted.handlersFirst(awaited, nowMs, nowMs + COMMAND_LEASE_MS);
    }

    /** Returns a turn of the handlers that waits for some sessions. */
    private WriteLock handlersFirst(List<Request> awaited, long startMs, long endMs) {
        List<Request> first = awaited.isEmpty() ? List.of(DEADLINES) : awaited;
        List<Request> transactions = select(request -> !request.isOfHandlers());
        return new WriteLock(
                Stream.concat(first.stream(), transactions.stream()).toList(),
                startMs,
                awaited.isEmpty() ? SERVED : endMs);
    }

    private List<Request> select(Predicate<Request> condition) {
        return queue.stream().filter(condition).toList();
    }

    byte[] encode() {
        StringJoiner text = new StringJoiner("\n");
        text.add(sinceMs + " " + expiresMs);
        queue.forEach(request -> text.add(request.leaseMs + " " + request.owner));
        return text.toString().getBytes(UTF_8);
    }

    static WriteLock decode(byte[] encoded) {
        String[] lines = new String(encoded, UTF_8).split("\n", -1);
        List<Request> queue = new ArrayList<>();
        for (int i = 1; i < lines.length; i++) {
            String[] words = lines[i].split(" ", 2);
            queue.add(new Request(words[1], Long.parseLong(words[0])));
        }
        String[] times = lines[0].split(" ", 2);
        return new WriteLock(queue, Long.parseLong(times[0]), Long.parseLong(times[1]));
    }
}
