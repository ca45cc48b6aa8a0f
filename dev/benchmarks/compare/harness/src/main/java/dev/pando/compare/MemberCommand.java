package dev.pando.compare;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "member",
        hidden = true,
        description = "Runs one member and prints its progress. After the first byte of standard input, it appends"
                + " while it leads. Exits when its standard input closes.")
final class MemberCommand implements Callable<Integer> {
    static final String ACK = "ACK ";
    static final String APPLIED = "APPLIED ";

    /** The resolution of a failover: a new leader appends within one tick, and retries a failure after another. */
    private static final int TICK_MS = 1;

    /** The interval between appends otherwise, which keeps the load light and the log short. */
    private static final int APPEND_TICKS = 10;

    private static final int APPLIED_TICKS = 100;

    @Mixin
    private GroupOptions options = new GroupOptions();

    @Option(names = "--member", required = true)
    private int member;

    @Option(names = "--dir", required = true)
    private Path dir = Path.of("");

    @Option(names = "--ram-dir", required = true)
    private Path ramDir = Path.of("");

    private volatile boolean mayAppend;

    /** Returns microseconds since 1970, which are comparable between processes. */
    static long micros() {
        Instant now = Instant.now();
        return now.getEpochSecond() * 1_000_000 + now.getLong(ChronoField.MICRO_OF_SECOND);
    }

    @Override
    public Integer call() throws Exception {
        watchInput();
        Peer.Config config = options.config(new Scratch(dir, ramDir));
        Peer peer = options.create();
        peer.init(config);
        Files.createDirectories(config.dir(member));
        peer.startMember(member);
        byte[] payload = new byte[config.payload()];
        CompletableFuture<?> last = CompletableFuture.completedFuture(null);
        long nextAppend = 0;
        for (long tick = 0; true; tick++) {
            if (tick % APPLIED_TICKS == 0) {
                print(APPLIED, peer.counter(member).count());
            }
            if (mayAppend && (tick >= nextAppend || last.isCompletedExceptionally()) && peer.leader() == member) {
                last = LoadGenerator.send(peer::append, payload).thenRun(() -> print(ACK, micros()));
                nextAppend = tick + APPEND_TICKS;
            }
            Thread.sleep(TICK_MS);
        }
    }

    private void watchInput() {
        Thread watch = new Thread(
                () -> {
                    try {
                        mayAppend = System.in.read() >= 0;
                        System.in.transferTo(OutputStream.nullOutputStream());
                    } catch (IOException e) {
                        // A broken pipe also means that the parent is gone.
                    }
                    Runtime.getRuntime().halt(0);
                },
                "input-watcher");
        watch.setDaemon(true);
        watch.start();
    }

    private static synchronized void print(String prefix, long value) {
        System.out.println(prefix + value);
        System.out.flush();
    }
}
