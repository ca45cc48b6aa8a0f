package dev.pando.runtime.append;

import dev.pando.core.membership.MemberId;
import dev.pando.transport.Packet.Append;
import dev.pando.transport.Packet.AppendRefused;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One transmission of an append to the leader.
 *
 * @param sender the member whose own session the append is in; null for a client
 * @param onAppended runs after payloads have entered the log from the {@link EvaluationQueue}
 */
record AppendRequest(Append append, @Nullable MemberId sender, Consumer<AppendRefused> reject, Runnable onAppended) {
    /** Returns the sequence number after the last payload. */
    long endSequence() {
        return append.firstSequence() + append.payloads().size();
    }
}
