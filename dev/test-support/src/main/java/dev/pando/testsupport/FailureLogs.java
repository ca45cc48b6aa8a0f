package dev.pando.testsupport;

import java.nio.file.Path;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Surefire writes the output of each test class, with the logs of its members, to a file. When a test fails, this
 * listener prints the path of that file. JUnit finds the listener on the class path.
 */
public final class FailureLogs implements TestExecutionListener {
    /** The system property that names Surefire's directory. It is not set outside Maven. */
    static final String DIRECTORY = "pando.testLogs";

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        String directory = System.getProperty(DIRECTORY);
        if (directory == null || result.getStatus() != TestExecutionResult.Status.FAILED) {
            return;
        }
        for (UniqueId.Segment segment : test.getUniqueIdObject().getSegments()) {
            if (segment.getType().equals("class")) {
                Path file = Path.of(directory, segment.getValue() + "-output.txt");
                HangWatchdog.STDERR.println(HangWatchdog.nameOf(test) + " failed. Its log, if any, is in " + file);
            }
        }
    }
}
