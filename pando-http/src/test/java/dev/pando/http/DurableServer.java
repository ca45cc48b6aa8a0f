package dev.pando.http;

import dev.pando.CompactionPolicy;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.testsupport.RealClock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A one-member cluster on disk with small log segments, and its server. Start another on the directory to restart. */
public final class DurableServer implements AutoCloseable {
    private static final int SEGMENT_BYTES = 8 << 10;

    public final Member member;
    public final Client client;
    private final HttpServer server;
    private final boolean hasMap;

    public DurableServer(Path dir, boolean hasMap) {
        ServedMap map = new ServedMap("settings");
        RaftOptions plain = Raft.options()
                .dataDir(dir)
                .segmentBytes(SEGMENT_BYTES)
                .electionTimeout(RealClock.ELECTION_TIMEOUT)
                .compaction(CompactionPolicy.bySize(4 * SEGMENT_BYTES));
        RaftOptions options = hasMap ? map.register(plain) : plain;
        this.hasMap = hasMap;
        this.member = Files.exists(dir) ? options.resume(":0") : options.start(":0");
        this.server = (hasMap ? HttpServer.options().map(map) : HttpServer.options()).start(member, ":0");
        this.client = new Client(server);
    }

    /** Writes until all current entries are compacted. */
    public void compact() {
        long head = member.log().head();
        while (member.status().vitals().storage().firstIndex() <= head) {
            if (hasMap) {
                ReplicatedMap.of(member, "settings").put("filler", new byte[SEGMENT_BYTES]);
            } else {
                member.log()
                        .compact(member.log().append(new byte[SEGMENT_BYTES]).index(), List.of());
            }
        }
    }

    @Override
    public void close() {
        server.close();
        member.close();
    }
}
