package dev.pando.cli.lab.process;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import dev.pando.Member;
import java.lang.management.ManagementFactory;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/** Knows what this process has used. */
public final class OwnUsage {
    /** By thread. One that has ended keeps what was last seen, lest the sum fall. */
    private final Map<Long, Long> allocatedBytes = new HashMap<>();

    /**
     * So far.
     *
     * @param members that run in it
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
            allocatedBytes.merge(ids[i], bytes[i], Math::max); // of one that has just ended it says -1
        }
        return allocatedBytes.values().stream()
                .mapToLong(each -> Math.max(0, each))
                .sum();
    }
}
