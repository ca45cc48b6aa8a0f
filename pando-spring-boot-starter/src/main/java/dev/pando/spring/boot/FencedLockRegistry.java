package dev.pando.spring.boot;

import dev.pando.recipes.FencedLock;
import dev.pando.recipes.FencedLocks;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Spring Integration's locks on {@link FencedLocks}. A name has one lock object for as long as the application refers to
 * it. That object has no state of its own, so a held lock survives its garbage collection. Thread-safe.
 */
final class FencedLockRegistry implements LockRegistry {
    private final FencedLocks locks;
    private final Function<FencedLock, FencedLock> adapter = RegistryLock.adapter();
    private final ReferenceQueue<FencedLock> collected = new ReferenceQueue<>();

    /** By name. Guarded by this. */
    private final Map<String, LockReference> obtained = new HashMap<>();

    private static final class LockReference extends WeakReference<FencedLock> {
        final String name;

        LockReference(String name, FencedLock lock, ReferenceQueue<FencedLock> queue) {
            super(lock, queue);
            this.name = name;
        }
    }

    FencedLockRegistry(FencedLocks locks) {
        this.locks = locks;
    }

    @Override
    public synchronized FencedLock obtain(Object key) {
        if (!(key instanceof String name)) {
            throw new IllegalArgumentException(
                    "The lock key " + key + " is not a String. Pass a name that is the same in every process.");
        }
        forgetCollected();
        LockReference known = obtained.get(name);
        FencedLock lock = known == null ? null : known.get();
        if (lock == null) {
            lock = adapter.apply(locks.get(name));
            obtained.put(name, new LockReference(name, lock, collected));
        }
        return lock;
    }

    private void forgetCollected() {
        for (Reference<?> next = collected.poll(); next != null; next = collected.poll()) {
            LockReference reference = (LockReference) next;
            obtained.remove(reference.name, reference);
        }
    }
}
