package dev.pando.runtime.env;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Each member caches the results of recent commands, so that a client's retry gets the original result. This class
 * limits the total size of these caches in a process. Each cache has an {@link Account}. Thread-safe.
 *
 * <p>Whenever the total exceeds the limit, each cache gives up its oldest quarter. Busy caches therefore settle at
 * sizes in proportion to their traffic, and idle ones shrink. A cache may always keep half of an equal share, so that
 * one group's large results cannot evict all of another's.
 *
 * <p>The budget only does the accounting. It notifies a cache's owner, which evicts the results on its own thread.
 */
public final class ResultBudget {
    private final long limitBytes;

    // Guarded by this.
    private final Set<Account> accounts = new LinkedHashSet<>();
    private long usedBytes;

    ResultBudget(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    public long limitBytes() {
        return limitBytes;
    }

    /** @param onEviction makes the cache's owner call {@link Account#update} soon; must not block */
    public synchronized Account open(Runnable onEviction) {
        Account account = new Account(onEviction);
        accounts.add(account);
        return account;
    }

    private void evict() {
        while (usedBytes > limitBytes) {
            long guaranteedBytes = limitBytes / 2 / accounts.size();
            for (Account account : accounts) {
                long threeQuartersBytes = account.bytes / 4 * 3;
                long keptBytes = Math.max(guaranteedBytes, threeQuartersBytes);
                if (keptBytes < account.bytes) {
                    charge(account, account.bytes - keptBytes);
                }
            }
        }
    }

    /** Makes a cache owe an eviction, and counts those bytes as free at once. */
    private static void charge(Account account, long evictedBytes) {
        boolean isOwnerNotified = account.owedBytes != 0;
        if (!isOwnerNotified) {
            account.onEviction.run();
        }
        account.owedBytes += evictedBytes;
        account.resize(account.bytes - evictedBytes);
    }

    /** One cache's part in the budget. Guarded by the budget. */
    public final class Account {
        private final Runnable onEviction;
        private long bytes;

        /** What the cache has yet to evict, and {@link #bytes} no longer includes. */
        private long owedBytes;

        private Account(Runnable onEviction) {
            this.onEviction = onEviction;
        }

        /** Records the cache's size, and returns the size to which it must shrink. */
        public long update(long cachedBytes) {
            synchronized (ResultBudget.this) {
                if (accounts.contains(this)) {
                    resize(Math.max(0, cachedBytes - owedBytes));
                    evict();
                    owedBytes = 0;
                }
                return bytes;
            }
        }

        private void resize(long newBytes) {
            usedBytes += newBytes - bytes;
            bytes = newBytes;
        }

        public void close() {
            synchronized (ResultBudget.this) {
                resize(0);
                accounts.remove(this);
            }
        }
    }
}
