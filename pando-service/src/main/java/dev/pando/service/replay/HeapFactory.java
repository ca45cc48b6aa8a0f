package dev.pando.service.replay;

import dev.pando.internal.service.BlockingSnapshots;
import dev.pando.internal.service.CommandRewriter;
import dev.pando.service.keys.KeyBudget;
import dev.pando.service.keys.KeyLimits;
import dev.pando.service.keys.RequestKey;
import dev.pando.service.tools.Frame;
import java.nio.ByteBuffer;
import java.util.function.Supplier;

/**
 * Creates the state machines of a service on the heap. A caller cannot know how many request keys fit in the members'
 * heaps, so the leader lowers the default limit in each command. All members then apply the same limit.
 *
 * @param hasDefaultKeyLimits whether the members' declaration of the service leaves the limits as they are
 */
public record HeapFactory<S>(Supplier<HeapMachine<S>> machines, KeyBudget budget, boolean hasDefaultKeyLimits)
        implements Supplier<HeapMachine<S>>, CommandRewriter, BlockingSnapshots {
    @Override
    public HeapMachine<S> get() {
        return machines.get();
    }

    @Override
    public byte[] forLog(byte[] payload) {
        int maxKeys = budget.maxKeysOfTable();
        if (!hasDefaultKeyLimits || payload[0] != Frame.KEYED || maxKeys >= KeyLimits.DEFAULT.maxKeys()) {
            return payload;
        }
        int offset = Frame.headerOffset(payload);
        RequestKey key = RequestKey.decode(ByteBuffer.wrap(payload).position(offset));
        if (!key.limits().equals(KeyLimits.DEFAULT)) {
            return payload;
        }
        RequestKey lowered = new RequestKey(
                key.id(), key.fingerprint(), new KeyLimits(key.limits().seconds(), maxKeys));
        return ByteBuffer.wrap(payload.clone()).put(offset, lowered.encode()).array();
    }
}
