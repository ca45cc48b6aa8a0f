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

    /** @param owner identifies one run of a member */
    public record Request(String owner, long leaseMs) {}

    /** Returns an empty string if the lock is free. */
    public String holder() {
        return queue.isEmpty() ? "" : queue.get(0).owner;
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
