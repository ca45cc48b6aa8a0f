package dev.pando.cli.support;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import dev.pando.Member;
import java.lang.management.ManagementFactory;
import java.util.Collection;

/** Measures the resource usage of this process. */
public final class OwnUsage {
    private OwnUsage() {}

    /**
     * Returns the cumulative usage.
     *
     * @param members the members running in this process
     */
    public static Usage now(Collection<Member> members) {
        return new Usage(
                cpuNs(),
                allocated(),
                members.stream().mapToLong(member -> member.log().syncs()).sum());
    }

    private static double cpuNs() {
        long ns = ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getProcessCpuTime();
        return ns < 0 ? Double.NaN : ns;
    }

    /** Includes the threads that have ended, so the result never decreases. */
    private static double allocated() {
        long bytes = ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getTotalThreadAllocatedBytes();
        return bytes < 0 ? Double.NaN : bytes;
    }
}
