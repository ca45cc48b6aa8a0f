package dev.pando.transport.tcp;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file descriptors of this process.
 *
 * @param limit how many it may have open
 * @param open how many it has open
 */
record DescriptorUsage(long limit, long open) {
    private static final Logger LOG = LoggerFactory.getLogger(DescriptorUsage.class);
    private static final String LIMIT_LABEL = "Max open files";

    /** Returns null if the system does not tell, as on Windows, or if no descriptor is left to find out. */
    static @Nullable DescriptorUsage measure() {
        Path process = Path.of("/proc/self");
        return Files.exists(process.resolve("limits")) ? fromProc(process) : fromManagement();
    }

    /** Reads Linux's process file system, which needs no optional module of the JDK. */
    static @Nullable DescriptorUsage fromProc(Path process) {
        try {
            String[] open = process.resolve("fd").toFile().list();
            for (String line : Files.readAllLines(process.resolve("limits"))) {
                if (open != null && line.startsWith(LIMIT_LABEL)) {
                    String soft = line.substring(LIMIT_LABEL.length()).strip().split(" ", 2)[0];
                    return new DescriptorUsage(
                            soft.equals("unlimited") ? Long.MAX_VALUE : Long.parseLong(soft), open.length);
                }
            }
        } catch (IOException | NumberFormatException e) {
            LOG.debug("The limit on open files could not be read.", e);
        }
        return null;
    }

    /** Asks the {@code jdk.management} module, by reflection because a runtime image may lack it. */
    static @Nullable DescriptorUsage fromManagement() {
        try {
            Object system = Class.forName("java.lang.management.ManagementFactory")
                    .getMethod("getOperatingSystemMXBean")
                    .invoke(null);
            Class<?> unix = Class.forName("com.sun.management.UnixOperatingSystemMXBean");
            if (!unix.isInstance(system)) {
                return null;
            }
            long limit = (Long) unix.getMethod("getMaxFileDescriptorCount").invoke(system);
            long open = (Long) unix.getMethod("getOpenFileDescriptorCount").invoke(system);
            return limit > 0 && open >= 0 ? new DescriptorUsage(limit, open) : null;
        } catch (ReflectiveOperationException | LinkageError e) {
            LOG.debug("The limit on open files is unknown.", e);
            return null;
        }
    }
}
