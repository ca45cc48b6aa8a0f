package dev.pando.mutants;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Runs a module's tests class by class, and halts the process at the first failure. A test that is blocked fails at its
 * JUnit timeout, as it does under Maven. The runner's {@link Watchdog} ends one that spins sooner.
 */
final class RuleTestWorker {
    private RuleTestWorker() {}

    /**
     * @param testClasses the module's directory of test classes
     * @param prefixes the name prefixes of the classes to run
     * @param which one class, or {@link Catch#ANYWHERE}
     */
    static void run(Path testClasses, List<String> prefixes, String which, WorkerReport report) {
        Launcher launcher = LauncherFactory.create();
        FirstFailure listener = new FirstFailure(report);
        for (String name : which.equals(Catch.ANYWHERE) ? names(testClasses, prefixes) : List.of(which)) {
            launcher.execute(
                    LauncherDiscoveryRequestBuilder.request()
                            .selectors(selectClass(name))
                            .build(),
                    listener);
        }
        report.nothing(listener.tried());
    }

    /**
     * Returns the test classes in running order: pitfall tests, other unit tests, seeded network tests, and tests of
     * whole members. Omits architecture and browser tests, and those that need a SQL library.
     */
    private static List<String> names(Path testClasses, List<String> prefixes) {
        try (Stream<Path> files = Files.walk(testClasses)) {
            return files.map(file -> testClasses.relativize(file).toString())
                    .filter(file -> file.endsWith("Test.class") && !file.contains("$"))
                    .map(file -> file.substring(0, file.length() - ".class".length())
                            .replace(java.io.File.separatorChar, '.'))
                    .filter(name -> prefixes.stream().anyMatch(name::startsWith) && !name.endsWith(".ArchitectureTest"))
                    .filter(name -> !name.startsWith("dev.pando.http.console."))
                    .filter(name ->
                            !name.matches("dev\\.pando\\.sqlite\\.internal\\.onstore\\.(LibrariesTest|CommandsTest)"))
                    .filter(name ->
                            !name.matches("dev\\.pando\\.jdbc\\.(LibrariesTest|PooledErrorsTest|(bank|pool)\\..*)"))
                    .sorted(Comparator.comparing(RuleTestWorker::rank).thenComparing(name -> name))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int rank(String name) {
        if (name.endsWith("PitfallsTest")) {
            return 0;
        }
        boolean isOfWholeMembers = name.lastIndexOf('.') == "dev.pando".length();
        return isOfWholeMembers ? 3 : name.contains(".net.") ? 2 : 1;
    }

    private static final class FirstFailure implements TestExecutionListener {
        private final WorkerReport report;
        private int tests;

        FirstFailure(WorkerReport report) {
            this.report = report;
        }

        String tried() {
            return tests == 1 ? "1 test" : tests + " tests";
        }

        @Override
        public void executionStarted(TestIdentifier test) {
            if (test.isTest()) {
                tests++;
                report.at(name(test), tried());
            }
        }

        @Override
        public void executionFinished(TestIdentifier test, TestExecutionResult result) {
            if (result.getStatus() == TestExecutionResult.Status.FAILED) {
                report.caught(
                        name(test),
                        tried(),
                        result.getThrowable().map(Throwable::toString).orElse("The test failed."));
                ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
                Runtime.getRuntime().halt(0);
            }
        }

        private static String name(TestIdentifier test) {
            TestSource source = test.getSource().orElse(null);
            if (source instanceof MethodSource method) {
                return method.getClassName() + "." + method.getMethodName();
            }
            return source instanceof ClassSource whole ? whole.getClassName() + ".*" : test.getDisplayName() + ".*";
        }
    }
}
