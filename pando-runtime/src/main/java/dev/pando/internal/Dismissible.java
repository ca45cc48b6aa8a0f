package dev.pando.internal;

import java.util.concurrent.CompletableFuture;

/** A member that an operator can ask to leave through a server in the same process. Thread-safe. */
public interface Dismissible {
    /** Like {@code Member.leaveAsync}, but a restart of the member's process does not bring it back by joining. */
    CompletableFuture<Void> leaveForOperator();
}
