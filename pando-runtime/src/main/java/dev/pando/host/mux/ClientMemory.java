package dev.pando.host.mux;

import dev.pando.internal.loop.EventLoop;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory that all clients' links hold together, in channels, send queues and unfinished packets. Above the
 * limit, the multiplexer's loop closes the links that hold the most. Thread-safe.
 */
final class ClientMemory {
    private static final long MIN_LIMIT_BYTES = 128 << 20;

    private final EventLoop loop;
    private final long limitBytes;
    private final AtomicLong usedBytes = new AtomicLong();
    private final AtomicLong excessBytes = new AtomicLong();
    private final AtomicBoolean isEnforcing = new AtomicBoolean();

    /** Guarded by this object. */
    private final Set<Account> accounts = new LinkedHashSet<>();

    ClientMemory(EventLoop loop, long limitBytes) {
        this.loop = loop;
        this.limitBytes = limitBytes;
    }

    /** Returns an eighth of the heap, or up to a quarter if one client's full queue needs it. */
    static long defaultLimit() {
        long heapBytes = Runtime.getRuntime().maxMemory();
        return Math.max(Math.min(MIN_LIMIT_BYTES, heapBytes / 4), heapBytes / 8);
    }

    /** Returns the counter that all clients' {@link Inbox}es share. */
    AtomicLong excessBytes() {
        return excessBytes;
    }

    /** @param disconnect ends the link, with an explanation */
    synchronized Account open(Consumer<String> disconnect) {
        Account account = new Account(disconnect);
        accounts.add(account);
        return account;
    }

    private void enforce() {
        isEnforcing.set(false);
        Account largest;
        while (usedBytes.get() > limitBytes && (largest = takeLargest()) != null) {
            largest.disconnect.accept("The client was disconnected with " + largest.heldBytes + " bytes held for it,"
                    + " because all clients together exceeded " + limitBytes + " bytes. Make the client read faster,"
                    + " or give the host a larger heap.");
        }
    }

    private synchronized @Nullable Account takeLargest() {
        Account largest = accounts.stream()
                .max(Comparator.comparingLong(account -> account.heldBytes.get()))
                .orElse(null);
        accounts.remove(largest);
        return largest;
    }

    /** Receives the changes in what one link holds. */
    final class Account implements LongConsumer {
        private final Consumer<String> disconnect;
        private final AtomicLong heldBytes = new AtomicLong();

        private Account(Consumer<String> disconnect) {
            this.disconnect = disconnect;
        }

        @Override
        public void accept(long bytes) {
            heldBytes.addAndGet(bytes);
            if (usedBytes.addAndGet(bytes) > limitBytes && bytes > 0 && !isEnforcing.getAndSet(true)) {
                loop.execute(ClientMemory.this::enforce);
            }
        }

        void close() {
            synchronized (ClientMemory.this) {
                accounts.remove(this);
            }
        }
    }
}
