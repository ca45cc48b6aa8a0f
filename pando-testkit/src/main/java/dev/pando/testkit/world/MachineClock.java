package dev.pando.testkit.world;

import dev.pando.transport.testing.ManualScheduler;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** A simulated host's monotonic clock. It can drift from virtual time and jump forward, but never goes back. */
final class MachineClock {
    private final ManualScheduler scheduler;

    /** Local time is {@code baseLocalNanos} at virtual time {@code baseNanos}, and advances at {@code rate}. */
    private long baseNanos;

    private long baseLocalNanos;
    private double rate = 1;

    private final Set<Alarm> alarms = new LinkedHashSet<>();

    MachineClock(ManualScheduler scheduler) {
        this.scheduler = scheduler;
    }

    long nanoTime() {
        return baseLocalNanos + (long) ((scheduler.nowNanos() - baseNanos) * rate);
    }

    Alarm after(long localNanos, Runnable task) {
        Alarm alarm = new Alarm(nanoTime() + localNanos, task);
        alarms.add(alarm);
        alarm.set();
        return alarm;
    }

    /** Sets the clock's rate relative to virtual time. */
    void runAt(double newRate) {
        rebase(0);
        rate = newRate;
        List.copyOf(alarms).forEach(Alarm::set);
    }

    /** Jumps forward. All alarms that are skipped over fire now. */
    void jump(long localNanos) {
        rebase(localNanos);
        List.copyOf(alarms).forEach(Alarm::set);
    }

    private void rebase(long jumpNanos) {
        baseLocalNanos = nanoTime() + jumpNanos;
        baseNanos = scheduler.nowNanos();
    }

    /** A task scheduled for a local time. */
    final class Alarm {
        private final long dueLocalNanos;
        private final Runnable task;

        /** Counts reschedulings, so that earlier schedules are ignored when they fire. */
        private int setting;

        private Alarm(long dueLocalNanos, Runnable task) {
            this.dueLocalNanos = dueLocalNanos;
            this.task = task;
        }

        private void set() {
            setting++;
            int mine = setting;
            long delay = Math.max(0, (long) Math.ceil((dueLocalNanos - nanoTime()) / rate));
            scheduler.schedule(delay, () -> {
                if (mine == setting && alarms.remove(this)) {
                    task.run();
                }
            });
        }

        void cancel() {
            alarms.remove(this);
        }
    }
}
