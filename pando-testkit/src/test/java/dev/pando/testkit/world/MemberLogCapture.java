package dev.pando.testkit.world;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.Field;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LocationAwareLogger;

/** Enables and captures the members' log output, which is off in other tests. */
final class MemberLogCapture implements AutoCloseable {
    private final Logger logger = LoggerFactory.getLogger("dev.pando.Member");
    private final PrintStream before = System.err;
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final Field level;
    private final int levelBefore;

    MemberLogCapture() throws ReflectiveOperationException {
        level = logger.getClass().getDeclaredField("currentLogLevel"); // slf4j-simple reads its configuration only once
        level.setAccessible(true);
        levelBefore = level.getInt(logger);
        level.setInt(logger, LocationAwareLogger.INFO_INT);
        System.setErr(new PrintStream(output, true, UTF_8));
    }

    /** Returns the lines logged since the previous call. */
    List<String> take() {
        List<String> lines = output.toString(UTF_8).lines().toList();
        output.reset();
        return lines;
    }

    @Override
    public void close() throws ReflectiveOperationException {
        System.setErr(before);
        level.setInt(logger, levelBefore);
    }
}
