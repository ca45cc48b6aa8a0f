package dev.pando.spring.boot;

import dev.pando.recipes.FencedLock;
import dev.pando.recipes.FencedLocks;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Implements Spring Integration's {@code LockRegistry} with {@link FencedLocks}. Callers expect the same lock object
 * for the same name, but the registry must not grow with every name ever used. It therefore refers to the objects
 * weakly. An object has no state of its own, so a held lock survives its garbage collection. Thread-safe.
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
        LockReference cached = obtained.get(name);
        FencedLock lock = cached == null ? null : cached.get();
        if (lock == null) {
            lock = adapter.apply(locks.get(name));
            obtained.put(name, new LockReference(name, lock, collected));
        }
        return lock;
    }

    private void forgetCollected() {
        LockReference reference = (LockReference) collected.poll();
        while (reference != null) {
            obtained.remove(reference.name, reference);
            reference = (LockReference) collected.poll();
        }
    }
}
