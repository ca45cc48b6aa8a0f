package dev.pando.cli.support;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import dev.pando.Member;
import java.lang.management.ManagementFactory;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/** Measures this process's resource usage. */
public final class OwnUsage {
    /** Allocated bytes by thread id. A terminated thread keeps its last value, so that the sum never falls. */
    private final Map<Long, Long> allocatedBytes = new HashMap<>();

    /**
     * Returns the usage since the process started.
     *
     * @param members the members that run in this process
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
            allocatedBytes.merge(ids[i], bytes[i], Math::max); // -1 for a thread that has just terminated
        }
        return allocatedBytes.values().stream()
                .mapToLong(each -> Math.max(0, each))
                .sum();
    }
}
