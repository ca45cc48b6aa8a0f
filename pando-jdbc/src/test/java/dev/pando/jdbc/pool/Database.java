package dev.pando.jdbc.pool;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.jdbc.PandoDriver;
import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** What the pools connect to. Plain sqlite-jdbc is the control, which shows that the test's demands can be met. */
enum Database {
    PLAIN_SQLITE(0),
    ONE_MEMBER(1),
    THREE_MEMBERS(3),
    /** Each pool is a client of another member. */
    CLIENTS_OF_THREE_MEMBERS(3);

    /** An abandoned transaction blocks the others for this long. */
    private static final String LEASE = "200ms";

    private final int members;

    Database(int members) {
        this.members = members;
    }

    boolean isDriver() {
        return members > 0;
    }

    /** Returns a URL for each instance of the application. */
    List<String> start(Path dir) {
        if (!isDriver()) {
            return List.of("jdbc:sqlite:" + dir.resolve("plain.db") + "?journal_mode=WAL&synchronous=OFF");
        }
        List<String> urls = new ArrayList<>();
        String role = "found=true";
        for (int i = 0; i < members; i++) {
            String url = urlOf(dir, i) + "?listen=127.0.0.1:0&lease=" + LEASE + "&" + role;
            Member member = PandoDriver.start(url, Raft.options().electionTimeout(RealClock.ELECTION_TIMEOUT));
            urls.add(
                    this == CLIENTS_OF_THREE_MEMBERS
                            ? "jdbc:pando://" + member.self().address() + "?"
                            : url);
            role = "join=" + member.self().address();
        }
        return urls;
    }

    private static String urlOf(Path dir, int member) {
        return "jdbc:pando:" + dir.resolve("member" + member);
    }

    /** Stops the leader last, so that it does not try to transfer leadership to a member without a majority. */
    void stop(Path dir) {
        for (int i = members - 1; i >= 0; i--) {
            PandoDriver.stop(urlOf(dir, i));
        }
    }
}
