package dev.pando.compatibility.programs;

import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** What the programs that write and read stored data share: their output protocol, options and payloads. */
public final class StoredData {
    /** A writer's last line. The writer then waits to be killed, with its member still running. */
    public static final String WRITTEN = "written";

    /** Of every member and host that the gate starts. A stall of a few seconds neither deposes nor degrades a leader. */
    public static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(10);

    /** For a client's calls, and for each condition that a program awaits. */
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    static final String LISTEN = "127.0.0.1:0";

    /** The smallest segment size, so that a short log spans many segments. */
    static final int SEGMENT_BYTES = 8 << 10;

    private static final int PATTERN_BYTES = 13;
    private static final long POLL_MS = 20;

    private StoredData() {}

    static RaftOptions options(Path data) {
        return Raft.options().dataDir(data).segmentBytes(SEGMENT_BYTES).electionTimeout(ELECTION_TIMEOUT);
    }

    static PandoClient connect(Member member) {
        return PandoClient.connect(List.of(member.self().address()), TIMEOUT);
    }

    static void backUp(Member member, Path file) throws IOException {
        try (PandoClient client = connect(member);
                OutputStream out = Files.newOutputStream(file)) {
            client.backup(out);
        }
    }

    /** Polls a condition for which the library has no event. */
    static void await(String what, BooleanSupplier condition) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new IllegalStateException("Waited " + TIMEOUT.toSeconds() + " s for " + what + ".");
            }
            Thread.sleep(POLL_MS);
        }
    }

    /** Fails unless opening a member throws, with a message that contains this text. */
    static void expectRejection(String text, Supplier<Member> open) {
        Member member;
        try {
            member = open.get();
        } catch (RuntimeException e) {
            if (String.valueOf(e.getMessage()).contains(text)) {
                return;
            }
            throw e;
        }
        member.close();
        throw new IllegalStateException("A member started instead of failing with '" + text + "'.");
    }

    /** The data directory that the writer's member uses within a scenario's directory. */
    public static Path dataDirectory(Path scenario) {
        return scenario.resolve("data");
    }

    /** Prints the acknowledged content and blocks. Halts if standard input ends first, since the gate is gone then. */
    static void reportAndAwaitKill(List<String> acknowledged) throws IOException {
        acknowledged.forEach(System.out::println);
        System.out.println(WRITTEN);
        System.in.transferTo(OutputStream.nullOutputStream());
        Runtime.getRuntime().halt(1);
    }

    /**
     * Returns deterministic binary content: mostly short, sometimes empty, sometimes larger than a segment. A pattern
     * repeats in it, which keeps the archives small.
     */
    static byte[] payload(int number) {
        Random random = new Random(number);
        int length = switch (number % 25) {
            case 7 -> 0;
            case 13 -> 3 * SEGMENT_BYTES;
            default -> 1 + random.nextInt(400);
        };
        byte[] pattern = new byte[PATTERN_BYTES];
        random.nextBytes(pattern);
        byte[] payload = new byte[length];
        for (int i = 0; i < length; i++) {
            payload[i] = pattern[i % PATTERN_BYTES];
        }
        return payload;
    }

    static String digest(byte[] bytes) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(bytes);
            return bytes.length + " bytes " + HexFormat.of().formatHex(hash, 0, 12);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("Every JDK has SHA-256.", e);
        }
    }
}
