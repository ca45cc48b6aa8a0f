package dev.pando.testsupport;

import java.lang.management.ManagementFactory;
import java.lang.management.MonitorInfo;
import java.lang.management.ThreadInfo;
import java.util.Locale;

/** Describes this JVM's threads and child processes. {@link ThreadInfo#toString} would stop after eight frames. */
final class ThreadDump {
    private ThreadDump() {}

    static String take() {
        StringBuilder text = new StringBuilder();
        for (ThreadInfo thread : ManagementFactory.getThreadMXBean().dumpAllThreads(true, true)) {
            append(text, thread);
        }
        for (ProcessHandle child : ProcessHandle.current().descendants().toList()) {
            String command = child.info().commandLine().orElse("unknown command");
            text.append(String.format(Locale.ROOT, "Child process %d: %s\n", child.pid(), command));
        }
        return text.toString();
    }

    private static void append(StringBuilder text, ThreadInfo thread) {
        text.append("\"%s\" %s".formatted(thread.getThreadName(), thread.getThreadState()));
        if (thread.getLockName() != null) {
            text.append(" on ").append(thread.getLockName());
        }
        if (thread.getLockOwnerName() != null) {
            text.append(" held by \"%s\"".formatted(thread.getLockOwnerName()));
        }
        text.append('\n');

        StackTraceElement[] frames = thread.getStackTrace();
        for (int depth = 0; depth < frames.length; depth++) {
            text.append("\tat ").append(frames[depth]).append('\n');
            for (MonitorInfo monitor : thread.getLockedMonitors()) {
                if (monitor.getLockedStackDepth() == depth) {
                    text.append("\t- locked ").append(monitor).append('\n');
                }
            }
        }
        text.append('\n');
    }
}
