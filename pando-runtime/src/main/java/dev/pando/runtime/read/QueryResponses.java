package dev.pando.runtime.read;

import dev.pando.MachineHaltedException;
import dev.pando.internal.command.QueryFailures;
import dev.pando.internal.command.QueryOutcome;
import dev.pando.runtime.context.Rejections;
import dev.pando.transport.Packet;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Builds the packets that answer a query. Stateless. */
final class QueryResponses {
    /** Small enough that a client on a slow link receives a packet before it considers the member unresponsive. */
    private static final int CHUNK_BYTES = 32 << 10;

    private QueryResponses() {}

    static List<Packet> of(Packet.Query query, QueryOutcome outcome, int maxEntryBytes) {
        RuntimeException failure = outcome.failure();
        if (failure != null) {
            return List.of(QueryFailures.toPacket(query.requestId(), failure));
        }
        byte[] result = outcome.result();
        if (result == null) {
            return List.of(new Packet.QueryNull(query.requestId()));
        }
        int maxBytes = Packet.Query.maxBytes(maxEntryBytes);
        if (result.length > maxBytes) {
            return invalid(
                    query,
                    "The query result is " + result.length + " bytes, which exceeds the limit of " + maxBytes
                            + " bytes for a response. Query less data at a time.");
        }
        return result.length > CHUNK_BYTES
                ? chunks(query.requestId(), result)
                : List.of(new Packet.QueryReply(query.requestId(), result));
    }

    /** Answers a query that did not run, because its state machine has halted or the member has stopped. */
    static List<Packet> notRun(Packet.Query query, Throwable reason) {
        Packet.Refusal rejection = Rejections.of(reason);
        return List.of(
                reason instanceof MachineHaltedException halted
                        ? new Packet.QueryHalted(query.requestId(), halted.index(), rejection.detail())
                        : new Packet.Refused(query.requestId(), rejection));
    }

    /** Unlike a null result, this makes the client back off before it repeats the query. */
    static List<Packet> cannotWait(Packet.Query query) {
        String why = "The member's heap holds no more waiting queries; retry.";
        return List.of(Rejections.response(query.requestId(), Packet.Refusal.Code.BUSY, why));
    }

    static List<Packet> cannotHold(Packet.Query query) {
        String why = "The member's heap holds no more large results, until other clients have received theirs; retry.";
        return List.of(Rejections.response(query.requestId(), Packet.Refusal.Code.BUSY, why));
    }

    static List<Packet> invalid(Packet.Query query, String why) {
        return List.of(Rejections.response(query.requestId(), Packet.Refusal.Code.INVALID, why));
    }

    private static List<Packet> chunks(long requestId, byte[] result) {
        List<Packet> chunks = new ArrayList<>();
        for (int offset = 0; offset < result.length; offset += CHUNK_BYTES) {
            ByteBuffer bytes = ByteBuffer.wrap(result, offset, Math.min(CHUNK_BYTES, result.length - offset));
            chunks.add(new Packet.QueryChunk(requestId, result.length, offset, bytes));
        }
        return chunks;
    }
}
