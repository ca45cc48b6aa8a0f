package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Entry;
import dev.pando.Listener;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Snapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-clock")
class SqliteClusterTest {
    private static final String ANY_PORT = "127.0.0.1:0";

    private final List<Member> members = new ArrayList<>();

    @TempDir
    Path dir;

    private RaftOptions options(int member) {
        return Raft.options().dataDir(dir.resolve("member" + member)).logStore(SqliteLogStore::open);
    }

    @AfterEach
    void stopAll() {
        members.forEach(Member::close);
        members.clear();
    }

    @Test
    void threeMembersSurviveCompactionAndARestart() throws IOException {
        Member first = options(0).start(ANY_PORT);
        members.add(first);
        long compacted = first.log().append("old".getBytes(UTF_8)).index();
        first.log().compact(compacted, List.of("state".getBytes(UTF_8)));
        startOthers(); // they receive the snapshot
        members.get(1).log().append("before the restart".getBytes(UTF_8));
        stopAll();

        for (int member = 0; member < 3; member++) {
            try (SqliteLogStore store = SqliteLogStore.open(dir.resolve("member" + member + "/log-store"))) {
                assertThat(store.read(1, compacted, 1000)).isEmpty();
            }
        }

        members.add(options(0).resume(ANY_PORT));
        startOthers(); // they resume, and learn the first member's new port
        members.get(2).log().append("after the restart".getBytes(UTF_8));
        for (Member member : members) {
            try (Snapshot snapshot = member.log().snapshot().orElseThrow()) {
                assertThat(snapshot).containsExactly("state".getBytes(UTF_8));
            }
            assertThat(twoPayloads(member, compacted + 1)).containsExactly("before the restart", "after the restart");
        }
    }

    private void startOthers() {
        for (int member = 1; member < 3; member++) {
            members.add(
                    options(member).join(ANY_PORT, List.of(members.get(0).self().address())));
        }
    }

    private static List<String> twoPayloads(Member member, long from) {
        List<String> payloads = new ArrayList<>();
        try (Listener entries = member.log().listen(from)) {
            while (payloads.size() < 2) {
                Entry entry = entries.next();
                if (entry.kind() == Entry.Kind.DATA) {
                    payloads.add(new String(entry.payload(), UTF_8));
                }
            }
        }
        return payloads;
    }
}
