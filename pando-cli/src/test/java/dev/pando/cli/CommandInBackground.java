package dev.pando.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.PandoFacade;
import dev.pando.testsupport.RealClock;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Runs a command against real members on a thread of its own. Its buffered output is read line by line, as a pipe. */
final class CommandInBackground implements AutoCloseable {

    private final Pipe out = new Pipe();
    private final Pipe err = new Pipe();
    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
    private final Thread thread;

    CommandInBackground(String... arguments) {
        CliContext environment = new CliContext(
                PandoFacade.PANDO,
                InputStream.nullInputStream(),
                new PrintStream(new BufferedOutputStream(out), false, UTF_8),
                new PrintStream(err, true, UTF_8),
                false);
        thread = new Thread(() -> exitCode.complete(Main.execute(environment, arguments)), "command-in-background");
        thread.setDaemon(true);
        thread.start();
    }

    String nextLine() throws InterruptedException {
        return next(out);
    }

    String nextErrorLine() throws InterruptedException {
        return next(err);
    }

    private String next(Pipe pipe) throws InterruptedException {
        String line = pipe.lines.poll(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
        assertThat(line).as("a line; standard error has %s", err.lines).isNotNull();
        return String.valueOf(line);
    }

    /** Makes further writes to standard output fail. */
    void closeOutput() {
        out.isClosed = true;
    }

    /** Does what Ctrl+C does in the shell. */
    void interrupt() {
        thread.interrupt();
    }

    int exitCode() {
        return exitCode.orTimeout(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS).join();
    }

    @Override
    public void close() {
        interrupt();
        int unused = exitCode();
    }

    private static final class Pipe extends OutputStream {
        private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
        private final ByteArrayOutputStream line = new ByteArrayOutputStream();
        private volatile boolean isClosed;

        @Override
        public void write(int b) throws IOException {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            if (isClosed) {
                throw new IOException("Broken pipe");
            }
            for (int i = offset; i < offset + length; i++) {
                if (bytes[i] == '\n') {
                    lines.add(line.toString(UTF_8).replaceFirst("\r$", ""));
                    line.reset();
                } else {
                    line.write(bytes[i]);
                }
            }
        }
    }
}
