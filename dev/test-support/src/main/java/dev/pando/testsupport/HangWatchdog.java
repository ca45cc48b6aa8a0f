package dev.pando.testsupport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Timeout;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.engine.ConfigurationParameters;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Reports a hung test by name, with a thread dump. JUnit finds this listener on the class path.
 *
 * <p>JUnit fails a test at its timeout, but it dumps no threads for a test that has a thread of its own. The watchdog
 * prints the dump shortly before the timeout, while the test's threads are still where they hang.
 *
 * <p>JUnit's timeouts do not cover constructors, static initializers, extensions or dynamic tests. If the run still
 * makes no progress well after the timeout, the watchdog therefore ends the JVM and its child processes.
 *
 * <p>JUnit's thread calls the listener's methods, for one test at a time. The alarms run on a daemon thread.
 */
public final class HangWatchdog implements TestExecutionListener {
    static final int HUNG_EXIT_CODE = 70;

    private static final String DEFAULT_TIMEOUT_SECONDS = "junit.jupiter.execution.timeout.default";
    private static final String TIMEOUT_MODE = "junit.jupiter.execution.timeout.mode";

    /** The process's own standard error. Tests replace {@code System.err}, and Surefire loses its end in a halt. */
    static final PrintStream STDERR = new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8);

    private final List<Future<?>> alarms = new ArrayList<>();

    /** The run that is being watched; null between runs, and if timeouts are disabled. */
    private @Nullable Run run;

    private record Run(TestPlan plan, long defaultTimeoutMs, ScheduledThreadPoolExecutor timer) {}

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        ConfigurationParameters settings = plan.getConfigurationParameters();
        if (!areTimeoutsEnabled(settings)) {
            return;
        }
        long seconds = settings.get(DEFAULT_TIMEOUT_SECONDS, Long::parseLong).orElseThrow();
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, HangWatchdog::daemon);
        timer.setRemoveOnCancelPolicy(true);
        run = new Run(plan, seconds * 1_000, timer);
    }

    @Override
    public void testPlanExecutionFinished(TestPlan plan) {
        if (run != null) {
            run.timer().shutdownNow();
            run = null;
        }
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (run != null) {
            watch(run, test);
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (run != null) {
            watch(run, run.plan().getParent(test).orElse(test));
        }
    }

    /** Replaces the alarms with those of the test or container that runs now. */
    private void watch(Run current, TestIdentifier test) {
        alarms.forEach(alarm -> alarm.cancel(false));
        alarms.clear();

        String name = nameOf(test);
        long timeoutMs = timeoutOf(current.plan(), test)
                .map(timeout -> timeout.unit().toMillis(timeout.value()))
                .orElse(current.defaultTimeoutMs());
        long dumpAfterMs = timeoutMs * 9 / 10;
        // After a test has timed out, its @AfterEach method may use up a timeout of its own.
        long haltAfterMs = timeoutMs + current.defaultTimeoutMs() * 5 / 4;
        alarms.add(current.timer().schedule(() -> dump(name, dumpAfterMs), dumpAfterMs, MILLISECONDS));
        alarms.add(current.timer().schedule(() -> halt(name, haltAfterMs), haltAfterMs, MILLISECONDS));
    }

    private static void dump(String name, long elapsedMs) {
        // A test that times out may never reach the code that ends its child processes.
        Runtime.getRuntime().addShutdownHook(new Thread(HangWatchdog::endChildProcesses));
        STDERR.printf(
                Locale.ROOT,
                "%s has not ended after %d s. Thread dump:%n%n%s",
                name,
                elapsedMs / 1_000,
                ThreadDump.take());
    }

    private static void halt(String name, long elapsedMs) {
        dump(name, elapsedMs);
        STDERR.printf("%s hangs where JUnit cannot end it, so the JVM exits and runs no further tests.%n", name);
        endChildProcesses();
        Runtime.getRuntime().halt(HUNG_EXIT_CODE);
    }

    private static void endChildProcesses() {
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    }

    /** Returns the annotation of the test, or else that of its nearest container. */
    private static Optional<Timeout> timeoutOf(TestPlan plan, TestIdentifier test) {
        TestSource source = test.getSource().orElse(null);
        Optional<Timeout> own = Optional.empty();
        if (source instanceof MethodSource method) {
            own = AnnotationSupport.findAnnotation(method.getJavaMethod(), Timeout.class);
        } else if (source instanceof ClassSource type) {
            own = AnnotationSupport.findAnnotation(type.getJavaClass(), Timeout.class);
        }
        return own.or(() -> plan.getParent(test).flatMap(parent -> timeoutOf(plan, parent)));
    }

    static String nameOf(TestIdentifier test) {
        TestSource source = test.getSource().orElse(null);
        if (source instanceof MethodSource method) {
            String name = method.getClassName() + "." + method.getMethodName();
            // The cases of a parameterized test or a test factory differ only in their display names.
            boolean isOneCase = !test.getDisplayName().startsWith(method.getMethodName() + "(");
            return isOneCase ? name + " " + test.getDisplayName() : name;
        }
        return source instanceof ClassSource type ? type.getClassName() : test.getDisplayName();
    }

    private static boolean areTimeoutsEnabled(ConfigurationParameters settings) {
        return switch (settings.get(TIMEOUT_MODE).orElse("enabled")) {
            case "disabled" -> false;
            case "disabled_on_debug" -> !isDebuggerEnabled();
            default -> true;
        };
    }

    private static boolean isDebuggerEnabled() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .anyMatch(argument -> argument.startsWith("-agentlib:jdwp") || argument.startsWith("-Xrunjdwp"));
    }

    private static Thread daemon(Runnable task) {
        Thread thread = new Thread(task, "hang-watchdog");
        thread.setDaemon(true);
        return thread;
    }
}
