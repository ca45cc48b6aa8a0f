package dev.pando.testsupport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs tests that hang in a child JVM, with the settings and the listener that JUnit finds on the class path. */
@Tag("real-clock")
@Tag("extended")
final class HangWatchdogTest {
    @Test
    void hungTestThatIgnoresInterruptsFailsByNameWithAThreadDump() throws Exception {
        try (ChildJvm child = ChildJvm.start(List.of(), RunTests.class, HangsInATest.class.getName())) {
            assertThat(child.outputThrough("HangWatchdogTest.waitForever"))
                    .contains(HangsInATest.class.getName() + ".neverEnds has not ended after")
                    .contains("Thread dump:", "WAITING on java.util.concurrent.Semaphore");

            assertThat(child.remainingOutput())
                    .endsWith("failed: neverEnds() timed out after 4 seconds\n1 other test passed");
        }
    }

    /** The watchdog ends the JVM after 2.25 times the default timeout of 5 s. */
    @Test
    @Tag("slow")
    void hangOutsideAnyTimeoutEndsTheJvmWithTheClassNameAndAThreadDump() throws Exception {
        List<String> flags = List.of("-Djunit.jupiter.execution.timeout.default=5");
        String name = HangsInItsConstructor.class.getName();

        try (ChildJvm child = ChildJvm.start(flags, RunTests.class, name)) {
            assertThat(child.remainingOutput())
                    .contains(name + " has not ended after 11 s", "HangWatchdogTest.waitForever")
                    .endsWith(name + " hangs where JUnit cannot end it, so the JVM exits and runs no further tests.");
            assertThat(child.exitCode()).isEqualTo(HangWatchdog.HUNG_EXIT_CODE);
        }
    }

    /**
     * The hung test starts a process that connects to this test. The end of that connection shows that the process
     * ended.
     */
    @Test
    @Tag("slow")
    void processOfAHungTestEndsWithTheJvm() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ChildJvm child = ChildJvm.start(
                        List.of("-Dport=" + server.getLocalPort()), RunTests.class, LeavesAProcess.class.getName());
                Socket grandchildConnection = server.accept()) {
            grandchildConnection.setSoTimeout(RealClock.TIMEOUT_MS);
            assertThat(child.outputThrough("Child process")).contains("Child process");

            assertThat(child.remainingOutput()).contains("failed: neverEnds() timed out");

            assertThat(grandchildConnection.getInputStream().read()).isEqualTo(-1);
        }
    }

    private static void waitForever() {
        new Semaphore(0).acquireUninterruptibly();
    }

    static final class LeavesAProcess extends HangsInATest {
        @BeforeAll
        static void startAProcess() throws IOException {
            ChildJvm.start(List.of(), HoldsAConnection.class, System.getProperty("port"));
        }
    }

    /** Runs until it is killed, or until the test closes the connection. */
    static final class HoldsAConnection {
        private HoldsAConnection() {}

        public static void main(String[] args) throws IOException {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(args[0]))) {
                socket.getInputStream().transferTo(OutputStream.nullOutputStream());
            }
        }
    }

    static class HangsInATest {
        private boolean hasHung;

        @Test
        @Timeout(4)
        void neverEnds() {
            hasHung = true;
            waitForever();
        }

        @Test
        void ends() {
            assertThat(hasHung).isFalse();
        }

        /** Keeps the hung test from finishing until the parent has read the dump, however late the dump is. */
        @AfterEach
        void awaitTheParent() throws IOException {
            if (hasHung) {
                assertThat(System.in.read()).isEqualTo(-1);
            }
        }
    }

    static final class HangsInItsConstructor {
        HangsInItsConstructor() {
            waitForever();
        }

        @Test
        void neverStarts() {}
    }

    static final class RunTests {
        private RunTests() {}

        public static void main(String[] args) {
            SummaryGeneratingListener listener = new SummaryGeneratingListener();
            LauncherDiscoveryRequestBuilder request =
                    LauncherDiscoveryRequestBuilder.request().selectors(selectClass(args[0]));
            LauncherFactory.create().execute(request.build(), listener);

            TestExecutionSummary summary = listener.getSummary();
            for (TestExecutionSummary.Failure failure : summary.getFailures()) {
                System.out.println("failed: " + failure.getException().getMessage());
            }
            System.out.println(summary.getTestsSucceededCount() + " other test passed");
            System.exit(0); // the hung thread would keep the JVM alive
        }
    }
}
