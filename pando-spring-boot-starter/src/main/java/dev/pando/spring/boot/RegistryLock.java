package dev.pando.spring.boot;

import dev.pando.recipes.FencedLock;
import java.lang.reflect.Constructor;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.springframework.beans.BeanUtils;
import org.springframework.cglib.proxy.Enhancer;
import org.springframework.cglib.proxy.NoOp;
import org.springframework.util.ClassUtils;

/**
 * A {@link FencedLock} with the methods of Spring Integration 7's {@code DistributedLock}. The starter is compiled against
 * version 6, which lacks that interface, so a generated subclass declares it. Thread-safe.
 */
class RegistryLock extends FencedLock {
    private static final String DISTRIBUTED_LOCK = "org.springframework.integration.support.locks.DistributedLock";

    /** The shortest lease that can be renewed. */
    private static final Duration MIN_LEASE = Duration.ofMillis(100);

    RegistryLock(FencedLock lock) {
        super(lock);
    }

    /** Returns the function that gives a lock the type that the application's Spring Integration expects. */
    static Function<FencedLock, FencedLock> adapter() {
        ClassLoader loader = RegistryLock.class.getClassLoader();
        if (!ClassUtils.isPresent(DISTRIBUTED_LOCK, loader)) {
            return Function.identity();
        }
        Enhancer enhancer = new Enhancer();
        enhancer.setSuperclass(RegistryLock.class);
        enhancer.setInterfaces(new Class<?>[] {ClassUtils.resolveClassName(DISTRIBUTED_LOCK, loader)});
        enhancer.setCallbackType(NoOp.class);
        enhancer.setUseFactory(false);
        Class<?> subclass = enhancer.createClass();
        Constructor<?> constructor = subclass.getDeclaredConstructors()[0];
        return lock -> (FencedLock) BeanUtils.instantiateClass(constructor, lock);
    }

    /** Implements {@code DistributedLock.lock}. The time to live becomes the lock's lease. */
    public void lock(Duration ttl) {
        withTtl(ttl).lock();
    }

    /** Implements {@code DistributedLock.tryLock}. The time to live becomes the lock's lease. */
    public boolean tryLock(Duration waitTime, Duration ttl) throws InterruptedException {
        return withTtl(ttl).tryLock(TimeUnit.NANOSECONDS.convert(waitTime), TimeUnit.NANOSECONDS);
    }

    private FencedLock withTtl(Duration ttl) {
        return withLease(ttl.compareTo(MIN_LEASE) < 0 ? MIN_LEASE : ttl);
    }
}
