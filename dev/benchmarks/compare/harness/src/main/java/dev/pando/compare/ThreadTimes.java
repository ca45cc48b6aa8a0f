package dev.pando.compare;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** The CPU time of the Java threads since this object's creation. It leaves out the threads that have ended. */
final class ThreadTimes {
    static final String FIELD = "cpu_us_by_thread";

    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final double MIN_MICROS = 0.005;

    private final Map<Long, Long> startNanos = new HashMap<>();

    ThreadTimes() {
        for (long id : THREADS.getAllThreadIds()) {
            startNanos.put(id, THREADS.getThreadCpuTime(id));
        }
    }

    /** Adds the microseconds per entry. Threads whose names differ only in numbers or addresses count together. */
    void into(ObjectNode figures, long entries) {
        Map<String, Double> micros = new TreeMap<>();
        for (ThreadInfo thread : THREADS.getThreadInfo(THREADS.getAllThreadIds())) {
            if (thread != null) {
                long nanos = THREADS.getThreadCpuTime(thread.getThreadId())
                        - startNanos.getOrDefault(thread.getThreadId(), 0L);
                String kind = thread.getThreadName().replaceAll("-?\\d+| .*", "");
                micros.merge(kind, Math.max(0, nanos) / 1e3 / entries, Double::sum);
            }
        }
        micros.values().removeIf(value -> value < MIN_MICROS);
        ObjectNode byKind = figures.putObject(FIELD);
        micros.forEach((kind, value) -> byKind.put(kind, Json.round(value, 2)));
    }
}
