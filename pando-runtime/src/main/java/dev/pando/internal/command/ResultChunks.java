package dev.pando.internal.command;

import dev.pando.transport.Packet;
import dev.pando.transport.Packet.CommandResults;
import dev.pando.transport.Packet.ResultChunk;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Splits a large command result into chunks, and reassembles the chunks that arrive on one connection. A client on a
 * slow link then sees progress, and does not fail over while its result is on the way. Not thread-safe.
 */
public final class ResultChunks {
    private static final int CHUNK_BYTES = 64 << 10;

    /** The outcome that is being reassembled. */
    private byte @Nullable [] outcome;

    private int receivedBytes;

    /** Returns the chunks of a packet that holds a single large outcome, and any other packet unchanged. */
    public static List<Packet> split(CommandResults results) {
        if (results.outcomes().size() != 1 || results.outcomes().get(0).length <= CHUNK_BYTES) {
            return List.of(results);
        }
        byte[] whole = results.outcomes().get(0);
        List<Packet> chunks = new ArrayList<>();
        for (int offset = 0; offset < whole.length; offset += CHUNK_BYTES) {
            byte[] bytes = Arrays.copyOfRange(whole, offset, Math.min(whole.length, offset + CHUNK_BYTES));
            chunks.add(new ResultChunk(results.session(), results.firstSequence(), whole.length, offset, bytes));
        }
        return chunks;
    }

    /** Returns the result that this chunk completes, or null if it completes none. */
    public @Nullable CommandResults add(ResultChunk chunk) {
        if (chunk.offset() == 0) {
            outcome = new byte[chunk.totalBytes()];
            receivedBytes = 0;
        }
        byte[] whole = outcome;
        if (whole == null || whole.length != chunk.totalBytes() || chunk.offset() != receivedBytes) {
            outcome = null; // the command is retried after the response timeout
            return null;
        }
        System.arraycopy(chunk.bytes(), 0, whole, receivedBytes, chunk.bytes().length);
        receivedBytes += chunk.bytes().length;
        if (receivedBytes < whole.length) {
            return null;
        }
        outcome = null;
        return new CommandResults(chunk.session(), chunk.sequence(), List.of(whole));
    }
}
