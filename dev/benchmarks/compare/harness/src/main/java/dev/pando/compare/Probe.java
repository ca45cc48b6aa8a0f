package dev.pando.compare;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Counters of this process and its disk, read from the JVM and from /proc. */
public final class Probe {
    private static final com.sun.management.ThreadMXBean THREADS =
            (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final com.sun.management.OperatingSystemMXBean SYSTEM =
            (com.sun.management.OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    private static final int SECTOR = 512;
    private static final int SECTORS_WRITTEN = 9;

    private final Map<Long, Long> allocated = new HashMap<>();

    public static long cpuNanos() {
        return SYSTEM.getProcessCpuTime();
    }

    public static long compileMillis() {
        return ManagementFactory.getCompilationMXBean().getTotalCompilationTime();
    }

    static long gcMillis() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                .filter(millis -> millis > 0)
                .sum();
    }

    /** Returns the heap bytes that are retained after a garbage collection. */
    static long heldBytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    /**
     * Returns the heap bytes that all threads have allocated so far. A thread that has ended keeps its last sampled
     * value, so call this periodically during a run.
     */
    synchronized long allocatedBytes() {
        long[] ids = THREADS.getAllThreadIds();
        long[] bytes = THREADS.getThreadAllocatedBytes(ids);
        for (int i = 0; i < ids.length; i++) {
            if (bytes[i] >= 0) {
                allocated.merge(ids[i], bytes[i], Math::max);
            }
        }
        return allocated.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the peak resident memory since {@link #resetPeakRss} in MiB, or -1 if unavailable. */
    static long peakRssMb() {
        return status("VmHWM:") >> 10;
    }

    private static long status(String field) {
        try {
            for (String line : Files.readAllLines(Path.of("/proc/self/status"))) {
                if (line.startsWith(field)) {
                    return Long.parseLong(line.replaceAll("\\D", ""));
                }
            }
        } catch (IOException e) {
            return -1;
        }
        return -1;
    }

    /** If the reset fails, the peak covers the lifetime of the process. */
    static void resetPeakRss() {
        try {
            Files.writeString(Path.of("/proc/self/clear_refs"), "5");
        } catch (IOException e) {
            System.err.println("Resetting the peak resident memory failed: " + e);
        }
    }

    /**
     * Returns the bytes that any process has written to the directory's block device, or -1 if unavailable. The
     * per-process counter is unsuitable: it counts a whole folio, up to 2 MiB, for the first byte changed in it.
     */
    static long deviceBytes(Path dir) {
        try {
            long device = ((Number) Files.getAttribute(dir, "unix:dev")).longValue();
            String major = Long.toString((device >> 8) & 0xfff);
            String minor = Long.toString((device & 0xff) | ((device >> 12) & 0xfff00));
            for (String line : Files.readAllLines(Path.of("/proc/diskstats"))) {
                String[] fields = line.trim().split("\\s+", -1);
                if (fields[0].equals(major) && fields[1].equals(minor)) {
                    return Long.parseLong(fields[SECTORS_WRITTEN]) * SECTOR;
                }
            }
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
            return -1;
        }
        return -1;
    }

    /**
     * Returns the size of the 4 KiB blocks in a directory's files that are not all zeros. This leaves out preallocated
     * space, which is constant and would dominate a short run.
     */
    static long usedDiskBytes(Path dir) throws IOException {
        byte[] zeros = new byte[SyncedFile.BLOCK];
        byte[] block = new byte[SyncedFile.BLOCK];
        long used = 0;
        try (Stream<Path> files = Files.walk(dir)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                try (InputStream in = new BufferedInputStream(Files.newInputStream(file), 1 << 20)) {
                    for (int read; (read = in.readNBytes(block, 0, block.length)) > 0; ) {
                        used += Arrays.equals(block, 0, read, zeros, 0, read) ? 0 : block.length;
                    }
                } catch (NoSuchFileException e) {
                    // The member has just deleted or renamed a temporary file.
                }
            }
        }
        return used;
    }
}
