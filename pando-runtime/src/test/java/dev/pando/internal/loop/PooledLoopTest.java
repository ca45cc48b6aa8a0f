package dev.pando.internal.loop;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

final class PooledLoopTest extends EventLoopContract {
    private final LoopTimer timer = new LoopTimer("timer", Thread::new);
    private final List<LoopPool> pools = new ArrayList<>();

    @Override
    EventLoop newLoop(ThreadFactory threads, Consumer<Throwable> onFailure) {
        LoopPool pool = new LoopPool("pool", 1, threads, timer);
        pools.add(pool);
        return pool.loop(onFailure);
    }

    @Override
    void endThread() {
        pools.forEach(LoopPool::close);
        timer.close();
    }

    @Override
    boolean runsApplicationCodeOnCallers() {
        return false;
    }

    @Override
    boolean isAsleep(Thread thread) {
        return LockSupport.getBlocker(thread) instanceof Condition;
    }
}
