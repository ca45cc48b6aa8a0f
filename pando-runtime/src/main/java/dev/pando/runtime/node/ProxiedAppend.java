package dev.pando.runtime.node;

import dev.pando.Appended;
import dev.pando.MachineType;
import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.internal.command.CommandOutcome;
import dev.pando.internal.command.InflightWindow;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.session.Session;
import dev.pando.transport.Packet;
import dev.pando.transport.Packet.Refusal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An in-flight append of payloads with consecutive sequence numbers in one client session. Owned by a {@link
 * SessionProxy} and used on the node's event loop. The application chooses the numbers, so appends may overlap, leave
 * gaps or arrive out of order. Each is therefore retried on its own, not from an {@link InflightWindow}.
 */
public final class ProxiedAppend {
    private final long session;
    private final long opened;
    private final long first;
    private final int machine;
    private final Packet.@Nullable MachineRef target;
    private final List<byte[]> payloads;

    /** Whether this is a request to close the session. It has no payloads. */
    private boolean isClose;

    /** The outcome of each payload, once known: an {@link Appended}, or the encoded result of a command. */
    private final @Nullable Object[] outcomes;

    private final CompletableFuture<List<Object>> result = new CompletableFuture<>();

    private int missing;
    private int transmissions;
    private boolean isFinished;
    private @Nullable Refusal rejection;
    private int rejections;

    private EventLoop.@Nullable Timer deadlineTimer;
    private EventLoop.@Nullable Timer retryTimer;

    /**
     * @param opened the index of the entry that opened the session
     * @param first the sequence number of the first payload
     * @param type the state machine that the payloads are commands for; null for none
     * @param payloads empty to renew the session
     */
    public ProxiedAppend(
            long session, long opened, long first, @Nullable MachineType<?, ?> type, List<byte[]> payloads) {
        this.session = session;
        this.opened = opened;
        this.first = first;
        this.machine = type == null ? 0 : type.id();
        this.target = type == null ? null : new Packet.MachineRef(type.name(), type.kind());
        this.payloads = payloads;
        this.outcomes = new @Nullable Object[payloads.size()];
        this.missing = payloads.isEmpty() ? 1 : payloads.size();
    }

    /** Creates a request that closes the session. */
    public static ProxiedAppend closing(long session, long opened) {
        ProxiedAppend request = new ProxiedAppend(session, opened, 0, null, List.of());
        request.isClose = true;
        return request;
    }

    boolean isClose() {
        return isClose;
    }

    long session() {
        return session;
    }

    public CompletableFuture<List<Object>> result() {
        return result;
    }

    /** The size of the largest payload, in bytes. */
    public int largest() {
        return payloads.stream().mapToInt(payload -> payload.length).max().orElse(0);
    }

    long bytes() {
        return payloads.stream().mapToLong(payload -> payload.length).sum();
    }

    private boolean isRenewal() {
        return payloads.isEmpty();
    }

    /** Whether the append was sent at least once, to the leader at the time. */
    boolean isSent() {
        return transmissions > 0;
    }

    /** Whether a transmission before the last one got no response, and so may be in the log. */
    boolean isInDoubt() {
        return transmissions > 1 + rejections;
    }

    boolean contains(long sequence) {
        return sequence >= first && sequence < first + Math.max(1, payloads.size());
    }

    /** Whether the append took effect so long ago that the session no longer records its log position. */
    boolean isTooOldFor(Session known) {
        return !isRenewal() && known.openedIndex() == opened && first <= known.lastSequence() - Session.WINDOW;
    }

    /** Returns the packets to send. They include payloads with a known outcome, which may be in doubt again. */
    List<Packet> packets(int maxBytes) {
        transmissions++;
        if (isClose) {
            return List.of(new Packet.CloseSession(session, opened, false));
        }
        List<Packet> packets = new ArrayList<>();
        int from = 0;
        do {
            int to = from;
            long bytes = 0;
            while (to < payloads.size()
                    && InflightWindow.isValidPacketSize(to - from + 1, bytes + payloads.get(to).length, maxBytes)) {
                bytes += payloads.get(to).length;
                to++;
            }
            packets.add(new Packet.Append(
                    session, opened, first + from, false, machine, payloads.subList(from, to), target));
            from = to;
        } while (from < payloads.size());
        return packets;
    }

    void appended(Packet.Appended run) {
        if (isRenewal()) {
            missing = run.count() == 0 && !isClose ? 0 : missing;
            return;
        }
        for (int i = 0; i < run.count(); i++) {
            setOutcome(run.firstSequence() + i, new Appended(run.firstIndex() + i, run.term()));
        }
    }

    void applied(Packet.CommandResults results) {
        for (int i = 0; i < results.outcomes().size(); i++) {
            setOutcome(results.firstSequence() + i, results.outcomes().get(i));
        }
    }

    private void setOutcome(long sequence, Object outcome) {
        if (sequence >= first && sequence < first + payloads.size()) {
            int position = (int) (sequence - first);
            missing -= outcomes[position] == null ? 1 : 0;
            outcomes[position] = outcome;
        }
    }

    boolean isComplete() {
        return missing == 0;
    }

    void rejected(Refusal why) {
        rejection = why;
        rejections++;
    }

    /** Returns the back-off, which starts at {@code firstNanos} and doubles up to {@code lastNanos}. */
    long backoffNanos(long firstNanos, long lastNanos) {
        return Math.min(lastNanos, firstNanos << Math.min(rejections - 1, Integer.SIZE / 2));
    }

    boolean wasOutOfSequence() {
        return rejection != null && rejection.code() == Refusal.Code.OUT_OF_SEQUENCE;
    }

    /** Describes the last rejection for an error message; empty if there was none. */
    String lastRejection() {
        return rejection == null ? "" : " Last rejection: " + rejection.detail();
    }

    void setDeadlineTimer(EventLoop.Timer timer) {
        deadlineTimer = timer;
    }

    /** Sets the retry timer and cancels the previous one. */
    void setRetryTimer(EventLoop.Timer timer) {
        if (retryTimer != null) {
            retryTimer.cancel();
        }
        retryTimer = timer;
    }

    /** Marks the append as finished and cancels its timers. Returns false if it was already finished. */
    boolean finish() {
        if (isFinished) {
            return false;
        }
        isFinished = true;
        if (deadlineTimer != null) {
            deadlineTimer.cancel();
        }
        if (retryTimer != null) {
            retryTimer.cancel();
        }
        return true;
    }

    /** Completes the future from the payloads' outcomes. */
    void succeed() {
        List<Object> all = Arrays.stream(outcomes).map(Objects::requireNonNull).toList();
        List<RaftException> failures =
                all.stream().map(this::failureIn).filter(Objects::nonNull).toList();
        if (failures.isEmpty()) {
            result.complete(all);
        } else if (failures.size() == all.size()) {
            fail(failures.get(0));
        } else {
            fail(new OutcomeUnknownException("Only " + (all.size() - failures.size()) + " of the " + all.size()
                    + " payloads are known to be appended. Send each again under its sequence number to learn its"
                    + " outcome. " + failures.get(0).getMessage()));
        }
    }

    /** Returns the failure that one payload's outcome reports, or null if the payload has a result. */
    private @Nullable RaftException failureIn(Object outcome) {
        if (!(outcome instanceof byte[] encoded)) {
            return null;
        }
        RaftException halt = CommandOutcome.haltIn(encoded);
        RaftException failure = halt != null ? halt : CommandOutcome.notDoneIn(encoded);
        if (failure == null && (encoded.length == 0 || machine == 0)) {
            return new OutcomeUnknownException("A command with this sequence number was applied exactly once, so do not"
                    + " retry it. Its result is no longer cached or is too large to return.");
        }
        return failure;
    }

    void fail(RaftException why) {
        result.completeExceptionally(why);
    }
}
