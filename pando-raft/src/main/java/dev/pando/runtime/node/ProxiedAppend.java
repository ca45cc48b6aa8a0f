package dev.pando.runtime.node;

import dev.pando.Appended;
import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.internal.EventLoop;
import dev.pando.runtime.session.Session;
import dev.pando.transport.Packet;
import dev.pando.transport.Packet.Refusal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Payloads with neighbouring numbers of somebody's session, on their way through a {@link SessionProxy}, which owns it. */
public final class ProxiedAppend {
    private final long session;
    private final long opened;
    private final long first;
    private final int machine;
    private final List<byte[]> payloads;

    /** What is known of each: an {@link Appended}, or for commands the bytes that machines say. */
    private final @Nullable Object[] outcomes;

    private final CompletableFuture<List<Object>> result = new CompletableFuture<>();

    private int missing;
    private boolean isSent;
    private boolean isOver;
    private @Nullable Refusal refusal;

    /** How often it was refused. */
    private int refusals;

    private EventLoop.@Nullable Timer limit;
    private EventLoop.@Nullable Timer next;

    /**
     * @param opened the index of the entry that opened the session
     * @param first number of the first payload
     * @param machine that they are commands for; 0 for none
     */
    public ProxiedAppend(long session, long opened, long first, int machine, List<byte[]> payloads) {
        this.session = session;
        this.opened = opened;
        this.first = first;
        this.machine = machine;
        this.payloads = payloads;
        this.outcomes = new @Nullable Object[payloads.size()];
        this.missing = payloads.isEmpty() ? 1 : payloads.size();
    }

    long session() {
        return session;
    }

    public CompletableFuture<List<Object>> result() {
        return result;
    }

    /** Bytes of the largest payload. */
    public int largest() {
        return payloads.stream().mapToInt(payload -> payload.length).max().orElse(0);
    }

    /** Bytes of all payloads. */
    long bytes() {
        return payloads.stream().mapToLong(payload -> payload.length).sum();
    }

    private boolean isRenewal() {
        return payloads.isEmpty();
    }

    /** At least once, to whoever led then. */
    boolean isSent() {
        return isSent;
    }

    boolean has(long sequence) {
        return sequence >= first && sequence < first + Math.max(1, payloads.size());
    }

    /** Whether it took effect so long ago that the session does not know where. */
    boolean isForgottenBy(Session known) {
        return !isRenewal() && known.openedIndex() == opened && first <= known.lastSequence() - Session.WINDOW;
    }

    /** What is to be sent: all of it, also what is known, since that may be in doubt again. */
    List<Packet> packets(int maxBytes) {
        isSent = true;
        List<Packet> packets = new ArrayList<>();
        int from = 0;
        do {
            int to = from;
            long bytes = 0;
            while (to < payloads.size() && (to == from || bytes + payloads.get(to).length <= maxBytes)) {
                bytes += payloads.get(to).length;
                to++;
            }
            packets.add(new Packet.Append(session, opened, first + from, false, machine, payloads.subList(from, to)));
            from = to;
        } while (from < payloads.size());
        return packets;
    }

    void appended(Packet.Appended run) {
        if (isRenewal()) {
            missing = run.count() == 0 ? 0 : missing;
            return;
        }
        for (int i = 0; i < run.count(); i++) {
            is(run.firstSequence() + i, new Appended(run.firstIndex() + i, run.term()));
        }
    }

    void carriedOut(Packet.CommandResults results) {
        for (int i = 0; i < results.outcomes().size(); i++) {
            is(results.firstSequence() + i, results.outcomes().get(i));
        }
    }

    private void is(long sequence, Object outcome) {
        if (sequence >= first && sequence < first + payloads.size()) {
            int place = (int) (sequence - first);
            missing -= outcomes[place] == null ? 1 : 0;
            outcomes[place] = outcome;
        }
    }

    boolean isAnswered() {
        return missing == 0;
    }

    /** It is asked for again. */
    void refused(Refusal why) {
        refusal = why;
        refusals++;
    }

    /** From the first, each time twice as long as before, and never longer than the last. */
    long pauseNanos(long firstNanos, long lastNanos) {
        return Math.min(lastNanos, firstNanos << Math.min(refusals - 1, Integer.SIZE / 2));
    }

    boolean wasOutOfSequence() {
        return refusal != null && refusal.code() == Refusal.Code.OUT_OF_SEQUENCE;
    }

    /** What was said last against it, for messages; empty if nothing was. */
    String trouble() {
        return refusal == null ? "" : " It was said last: " + refusal.detail();
    }

    void endsWith(EventLoop.Timer timer) {
        limit = timer;
    }

    /** Takes the place of the one before. */
    void isSentAgainBy(EventLoop.Timer timer) {
        if (next != null) {
            next.cancel();
        }
        next = timer;
    }

    /** False if it was over already. */
    boolean end() {
        if (isOver) {
            return false;
        }
        isOver = true;
        if (limit != null) {
            limit.cancel();
        }
        if (next != null) {
            next.cancel();
        }
        return true;
    }

    void succeed() {
        boolean isLost =
                Arrays.stream(outcomes).anyMatch(outcome -> outcome instanceof byte[] said && said.length == 0);
        if (isLost) {
            fail(new OutcomeUnknownException(
                    "The command has taken effect, once; its result is not known any more, or too large."));
        } else {
            result.complete(Arrays.stream(outcomes).map(Objects::requireNonNull).toList());
        }
    }

    void fail(RaftException why) {
        result.completeExceptionally(why);
    }
}
