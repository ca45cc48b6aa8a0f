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

/** A member on a real port, to whom strangers talk nonsense: it goes on, answers, and takes appends of its own callers. */
final class LiveMemberFuzzTest {
    /** What strangers append stays in its log, and in memory: another one takes its place before that is much. */
    private static final int MAX_CONVERSATIONS = 20_000;

    private static final int BETWEEN_APPENDS = 100;

    private static @Nullable Member member;
    private static int conversations;
    private static boolean hasTalkedSense;

    /**
     * Once, with the first input: strangers connect to the member, and that is no finding. That can't be said before, since who looks for findings is loaded with
     * the first input. Then no other one has to wait until hundreds of classes are loaded, and made to tell what of them is reached.
     */
    private static void talkSense(Member running) throws IOException {
        if (!hasTalkedSense) {
            hasTalkedSense = true;
            BugDetectors.allowNetworkConnections();
            Conversation.hold(port(running), new byte[0]);
        }
    }

    private static int port(Member running) {
        String address = running.self().address();
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    private static Member member() {
        Member running = member;
        if (running == null || ++conversations % MAX_CONVERSATIONS == 0) {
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
    void aConversation(byte[] said) throws IOException {
        Member running = member();
        talkSense(running);
        try {
            Conversation.hold(port(running), said);
        } catch (ConnectException e) {
            throw new AssertionError("The member is gone: " + running.closed(), e);
        }
        assertThat(running.closed()).isNotDone();
        if (conversations % BETWEEN_APPENDS == 1) {
            running.log().append(new byte[] {1});
        }
    }
}
