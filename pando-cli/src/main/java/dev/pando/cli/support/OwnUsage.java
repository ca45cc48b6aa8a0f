package dev.pando.cli.support;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import dev.pando.Member;
import java.lang.management.ManagementFactory;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/** Measures the resource usage of this process. */
public final class OwnUsage {
    /** By thread id. Terminated threads keep their last value, so that the sum never decreases. */
    private final Map<Long, Long> allocatedBytes = new HashMap<>();

    /**
     * Returns the cumulative usage.
     *
     * @param members the members running in this process
     */
    public Usage now(Collection<Member> members) {
        return new Usage(
                cpuNs(),
                allocated(),
                members.stream().mapToLong(member -> member.log().syncs()).sum());
    }

    private static double cpuNs() {
        long ns = ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getProcessCpuTime();
        return ns < 0 ? Double.NaN : ns;
    }

    private synchronized double allocated() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        if (!threads.isThreadAllocatedMemorySupported() || !threads.isThreadAllocatedMemoryEnabled()) {
            return Double.NaN;
        }
        long[] ids = threads.getAllThreadIds();
        long[] bytes = threads.getThreadAllocatedBytes(ids);
        for (int i = 0; i < ids.length; i++) {
            allocatedBytes.merge(ids[i], bytes[i], Math::max); // a thread that just ended reports -1
        }
        return allocatedBytes.values().stream()
                .mapToLong(each -> Math.max(0, each))
                .sum();
    }
}
