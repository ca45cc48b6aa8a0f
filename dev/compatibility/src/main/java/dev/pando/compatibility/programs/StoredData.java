package dev.pando.compatibility.programs;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;

/** What the programs that write and read stored data share: their output protocol and their payloads. */
public final class StoredData {
    /** A writer's last line. The writer then waits to be killed, with its member still running. */
    public static final String WRITTEN = "written";

    static final String LISTEN = "127.0.0.1:0";

    /** The smallest segment size, so that a short log spans many segments. */
    static final int SEGMENT_BYTES = 8 << 10;

    private StoredData() {}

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

    /** Deterministic binary content: mostly short, sometimes empty, sometimes larger than a segment. */
    static byte[] payload(int number) {
        Random random = new Random(number);
        int length =
                switch (number % 25) {
                    case 7 -> 0;
                    case 13 -> 3 * SEGMENT_BYTES;
                    default -> 1 + random.nextInt(400);
                };
        byte[] payload = new byte[length];
        random.nextBytes(payload);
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
