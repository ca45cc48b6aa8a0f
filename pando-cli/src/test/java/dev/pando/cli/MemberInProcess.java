package dev.pando.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.PandoFacade;
import dev.pando.testsupport.RealClock;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A real member, run by its command on a thread of this process. Closing it ends its standard input. */
final class MemberInProcess implements AutoCloseable {
    /** The default value of {@code --election-timeout}. A member that joins must have the same. */
    static final String ELECTION_TIMEOUT = RealClock.ELECTION_TIMEOUT.toMillis() + "ms";

    private final CountDownLatch inputEnds = new CountDownLatch(1);
    private final CompletableFuture<String> firstLine = new CompletableFuture<>();
    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private JsonNode up = Json.object();

    private MemberInProcess(List<String> arguments) {
        CliContext environment =
                new CliContext(PandoFacade.PANDO, input(), output(), new PrintStream(err, true, UTF_8), false);
        Thread thread = new Thread(() -> run(environment, arguments), "member-in-process");
        thread.setDaemon(true);
        thread.start();
    }

    /**
     * Runs {@code start}, {@code join} or {@code resume} and waits until the member is up.
     *
     * @throws IllegalStateException if the command exits first; the message includes its standard error
     */
    static MemberInProcess run(String command, Path data, String... more) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(command, "--data", data.toString()));
        arguments.addAll(List.of("--json", "--exit-with-stdin"));
        arguments.addAll(List.of(more));
        if (!arguments.contains("--election-timeout")) {
            arguments.addAll(List.of("--election-timeout", ELECTION_TIMEOUT));
        }
        if (arguments.stream().noneMatch(word -> word.startsWith("--segment") || word.startsWith("--retain-size"))) {
            arguments.addAll(List.of("--segment", "256KiB"));
        }
        if (!arguments.contains("--listen")) {
            arguments.addAll(List.of("--listen", "127.0.0.1:0"));
        }
        MemberInProcess member = new MemberInProcess(arguments);
        member.up = Json.parse(member.firstLine.get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS));
        return member;
    }

    String address() {
        return up.path("address").asText();
    }

    /** Returns the HTTP server's URL, if {@code --http} was given. */
    String http() {
        return up.path("http").asText();
    }

    int port() {
        return Integer.parseInt(address().substring(address().lastIndexOf(':') + 1));
    }

    String cluster() {
        return up.path("cluster").asText();
    }

    /** Waits for the command to exit. */
    int exitCode() throws InterruptedException, ExecutionException, TimeoutException {
        return exitCode.get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        inputEnds.countDown();
        exitCode.orTimeout(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS).join();
    }

    private void run(CliContext environment, List<String> arguments) {
        int code = Main.execute(environment, arguments.toArray(String[]::new));
        exitCode.complete(code);
        firstLine.completeExceptionally(
                new IllegalStateException("it ended with " + code + ": " + err.toString(UTF_8)));
    }

    /** Returns an empty stream that blocks until {@link #close}. */
    private InputStream input() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                try {
                    inputEnds.await();
                    return -1;
                } catch (InterruptedException e) {
                    throw new IOException(e);
                }
            }

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                return read();
            }
        };
    }

    private PrintStream output() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream() {
            @Override
            public void flush() {
                String text = toString(UTF_8);
                if (text.contains("\n")) {
                    firstLine.complete(text.lines().findFirst().orElseThrow());
                }
            }
        };
        return new PrintStream(bytes, false, UTF_8);
    }
}
