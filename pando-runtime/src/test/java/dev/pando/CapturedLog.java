package dev.pando;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.RealClock;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Field;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LocationAwareLogger;

/** Enables warnings, which other tests have switched off, and collects them. */
final class CapturedLog implements AutoCloseable {
    private static final List<Logger> LOGGERS = List.of(
            LoggerFactory.getLogger("dev.pando.Member"),
            LoggerFactory.getLogger("dev.pando.Host"),
            LoggerFactory.getLogger("dev.pando.client.RemoteClient"));

    private final PrintStream before = System.err;
    private final BlockingQueue<String> writes = new LinkedBlockingQueue<>();
    private final Field level = LOGGERS.get(0).getClass().getDeclaredField("currentLogLevel");
    private final int levelBefore;

    CapturedLog() throws ReflectiveOperationException {
        this(LocationAwareLogger.WARN_INT);
    }

    CapturedLog(int lowestLevel) throws ReflectiveOperationException {
        level.setAccessible(true); // slf4j-simple reads its configuration only once
        levelBefore = level.getInt(LOGGERS.get(0));
        setLevel(lowestLevel);
        OutputStream collector = new OutputStream() {
            @Override
            public void write(int b) {
                writes.add(Character.toString(b & 0xff));
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                writes.add(new String(bytes, offset, length, UTF_8));
            }
        };
        System.setErr(new PrintStream(collector, true, UTF_8));
    }

    private void setLevel(int value) throws IllegalAccessException {
        for (Logger logger : LOGGERS) {
            level.setInt(logger, value);
        }
    }

    /** Returns the lines so far that {@link #awaitAll} has not consumed. */
    List<String> lines() {
        return String.join("", writes).lines().toList();
    }

    void awaitAll(String... texts) throws InterruptedException {
        StringBuilder logged = new StringBuilder();
        for (String text : texts) {
            while (logged.indexOf(text) < 0) {
                String next = writes.poll(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
                assertThat(next).as("'%s' in the log: %s", text, logged).isNotNull();
                logged.append(next);
            }
        }
    }

    @Override
    public void close() throws IllegalAccessException {
        System.setErr(before);
        setLevel(levelBefore);
    }
}
