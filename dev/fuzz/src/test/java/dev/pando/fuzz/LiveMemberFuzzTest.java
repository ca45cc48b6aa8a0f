package dev.pando.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.api.BugDetectors;
import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.pando.Member;
import dev.pando.Raft;
import java.io.IOException;
import java.net.ConnectException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;

/** Fuzzes a member's TCP port. The member must keep running, responding and accepting local appends. */
@Tag("real-clock")
@Tag("extended")
final class LiveMemberFuzzTest {
    /** The member is replaced after this many connections, because its log stays in memory. */
    private static final int MAX_CONNECTIONS = 20_000;

    private static final int BETWEEN_APPENDS = 100;

    private static @Nullable Member member;
    private static int connections;
    private static boolean isWarm;

    /**
     * Runs once, with the first input, because Jazzer's bug detectors are not loaded earlier. Allows network
     * connections, and makes one valid request so that later inputs need not wait for classes to be instrumented.
     */
    private static void warmUp(Member running) throws IOException {
        if (!isWarm) {
            isWarm = true;
            BugDetectors.allowNetworkConnections();
            FuzzConnection.exchange(port(running), new byte[0]);
        }
    }

    private static int port(Member running) {
        String address = running.self().address();
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    private static Member member() {
        Member running = member;
        if (running == null || ++connections % MAX_CONNECTIONS == 0) {
            close();
            running = Raft.options().ephemeral().start("127.0.0.1:0");
            member = running;
        }
        return running;
    }

    @AfterAll
    static void close() {
        if (member != null) {
            member.close();
            member = null;
        }
    }

    @FuzzTest
    void sendTraffic(byte[] input) throws IOException {
        Member running = member();
        warmUp(running);
        try {
            FuzzConnection.exchange(port(running), input);
        } catch (ConnectException e) {
            throw new AssertionError("The member is gone: " + running.closed(), e);
        }
        assertThat(running.closed()).isNotDone();
        if (connections % BETWEEN_APPENDS == 1) {
            running.log().append(new byte[] {1});
        }
    }
}
