package dev.pando.service.keys;

import dev.pando.StateMachine;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The used keys of one service, which are part of its replicated state. Used on the state machine thread. */
public interface KeyTable {
    /** Bounds the work of one deadline. It affects the replicated state, so it never changes. */
    int MAX_EXPIRED_AT_ONCE = 1_000;

    @Nullable UsedKey find(UUID id);

    /** Adds a key that the table does not have. */
    void add(UsedKey key);

    /** Removes up to {@link #MAX_EXPIRED_AT_ONCE} expired keys, in the order of their expiry and their unsigned id. */
    void expire(long nowMs);

    int size();

    /** Returns the earliest expiry, or {@link StateMachine#NO_DEADLINE} if the table is empty. */
    long earliestExpiryMs();
}
