package dev.pando.libraries.app;

import dev.pando.Member;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import java.nio.file.Path;
import java.time.Duration;

/** Blocks virtual threads in a member that has lost its quorum, and then runs one more. */
public final class BlockedAppend {
    private static final int PAYLOAD_BYTES = 512 << 10;

    private BlockedAppend() {}

    /** Takes a directory. */
    public static void main(String[] args) throws Exception {
        RaftOptions options = Service.options().segmentBytes(4 << 20).maxPendingBytes(2 * PAYLOAD_BYTES);
        try (Member member = options.dataDir(Path.of(args[0], "a")).start("127.0.0.1:0")) {
            options.dataDir(Path.of(args[0], "b"))
                    .join("127.0.0.1:0", member.self().address())
                    .close();
            for (int i = 0; i < 4; i++) {
                Thread.startVirtualThread(
                        () -> append(member)); // the first waits for a commit, and the last for capacity
            }
            Thread bystander = Thread.startVirtualThread(() -> {});
            bystander.join(Duration.ofMinutes(1).toMillis());
            System.out.println("starved: " + bystander.isAlive());
        }
    }

    private static void append(Member member) {
        try {
            member.log().append(new byte[PAYLOAD_BYTES], Duration.ofDays(1));
        } catch (RaftException e) {
            // The member has closed.
        }
    }
}
