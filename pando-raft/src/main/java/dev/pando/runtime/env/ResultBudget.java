package dev.pando.runtime.env;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits the result caches of a process together. Whenever they exceed the limit, each gives up its oldest quarter. Busy
 * caches therefore settle at sizes in proportion to their traffic, and idle ones shrink. Half of an equal share is never
 * taken, so that one group's large results cannot evict all of another's. Thread-safe.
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
                long evicted = account.bytes - Math.max(guaranteedBytes, account.bytes / 4 * 3);
                if (evicted > 0) {
                    if (account.owedBytes == 0) {
                        account.onEviction.run();
                    }
                    account.owedBytes += evicted;
                    account.resize(account.bytes - evicted);
                }
            }
        }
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
