package dev.pando.jdbc.internal.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/**
 * The replicated state of the lock that lets one process write at a time. It only keeps transactions from failing: the
 * leader's check of each commit keeps them correct, whatever happens to the lock. Times are replicated. Immutable.
 *
 * @param queue the holder, and then the processes that wait, in the order of their requests
 * @param sinceMs when the holder received the lock
 * @param expiresMs when another process may take the lock from the holder
 */
public record WriteLock(List<Request> queue, long sinceMs, long expiresMs) {
    static final WriteLock FREE = new WriteLock(List.of(), 0, 0);

    /** Begins the owner of a turn of the service's handlers. Any handler may run during such a turn. */
    private static final String HANDLERS = "handlers ";

    /** The expiry of a turn whose handler has run. Further handlers run until a transaction requests the lock. */
    private static final long SERVED = 0;

    /** @param owner identifies one run of a member, or the session of a command that waits for its turn */
    public record Request(String owner, long leaseMs) {
        static Request ofHandler(long session, long leaseMs) {
            return new Request(HANDLERS + session, leaseMs);
        }
    }

    /** Returns an empty string if the lock is free. */
    public String holder() {
        return queue.isEmpty() ? "" : queue.get(0).owner;
    }

    /** Like {@link #holder}, but empty too if the next request would take the lock from the service's handlers. */
    String activeHolder() {
        return expiresMs == SERVED ? "" : holder();
    }

    boolean isOpenToHandlers() {
        return queue.isEmpty() || holder().startsWith(HANDLERS);
    }

    /** Returns the address of the member whose transaction has the lock, or an empty string. */
    public String holdingMember() {
        return isOpenToHandlers() ? "" : holder().split(" ", 2)[0];
    }

    /** Queues a handler behind a transaction. If it can run now instead, it leaves the queue. */
    WriteLock requestedByHandler(Request request, long nowMs) {
        WriteLock current = isOpenToHandlers() ? this : requestedBy(request, nowMs);
        if (!current.isOpenToHandlers()) {
            return current;
        }
        boolean endsTurn = current.holder().equals(request.owner) && current.queue.size() > 1;
        return endsTurn ? new WriteLock(current.queue, current.sinceMs, SERVED) : current.without(request.owner, nowMs);
    }

    /** Renews the holder's lease, or lets another process wait. That process first removes a holder that has expired. */
    WriteLock requestedBy(Request request, long nowMs) {
        if (holder().equals(request.owner)) {
            return new WriteLock(queue, sinceMs, nowMs + request.leaseMs);
        }
        WriteLock current = nowMs >= expiresMs ? without(holder(), nowMs) : this;
        if (current.queue.stream().anyMatch(waiting -> waiting.owner.equals(request.owner))) {
            return current;
        }
        List<Request> longer = new ArrayList<>(current.queue);
        longer.add(request);
        return current.queue.isEmpty()
                ? grantedToFirst(longer, nowMs)
                : new WriteLock(longer, current.sinceMs, current.expiresMs);
    }

    /** Removes a process, whether it holds the lock or waits for it. */
    WriteLock without(String owner, long nowMs) {
        List<Request> others =
                queue.stream().filter(request -> !request.owner.equals(owner)).toList();
        return holder().equals(owner) ? grantedToFirst(others, nowMs) : new WriteLock(others, sinceMs, expiresMs);
    }

    private static WriteLock grantedToFirst(List<Request> queue, long nowMs) {
        return queue.isEmpty() ? FREE : new WriteLock(queue, nowMs, nowMs + queue.get(0).leaseMs);
    }

    byte[] encode() {
        StringJoiner text = new StringJoiner("\n");
        text.add(sinceMs + " " + expiresMs);
        queue.forEach(request -> text.add(request.leaseMs + " " + request.owner));
        return text.toString().getBytes(UTF_8);
    }

    static WriteLock decode(byte[] encoded) {
        List<String[]> lines = new String(encoded, UTF_8)
                .lines()
                .map(line -> line.split(" ", 2))
                .toList();
        List<Request> queue = lines.stream()
                .skip(1)
                .map(words -> new Request(words[1], Long.parseLong(words[0])))
                .toList();
        return new WriteLock(queue, Long.parseLong(lines.get(0)[0]), Long.parseLong(lines.get(0)[1]));
    }
}
