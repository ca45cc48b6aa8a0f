package dev.pando.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.CompactionPolicy;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Recovery;
import dev.pando.recipes.MapValue;
import dev.pando.recipes.ReplicatedMap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the documented backup procedure for protocol level 1: a new cluster can be recovered from a copy of a stopped
 * read replica.
 */
@Tag("real-clock")
@Tag("extended")
final class CopyAsBackupTest {
    private static final int SEGMENT_BYTES = 64 << 10;
    private static final String MAP = "settings";

    @Test
    void aCopyOfAClosedReplicaMakesANewClusterWithItsMap(@TempDir Path folder) throws IOException {
        RaftOptions options = ReplicatedMap.register(Raft.options(), MAP)
                .segmentBytes(SEGMENT_BYTES)
                .compaction(CompactionPolicy.bySize(1));
        try (Member seed = options.dataDir(folder.resolve("seed")).start("127.0.0.1:0")) {
            ReplicatedMap.of(seed, MAP).put("colour", "green".getBytes(UTF_8));
            try (Member replica = options.dataDir(folder.resolve("replica"))
                    .readReplica()
                    .join("127.0.0.1:0", List.of(seed.self().address()))) {
                assertThat(ReplicatedMap.of(replica, MAP).get("colour")).isPresent();
            }
            copy(folder.resolve("replica"), folder.resolve("backup"));
        }

        RaftOptions fromCopy = options.dataDir(folder.resolve("backup"));
        try (Recovery recovery = fromCopy.recovery()) {
            recovery.run();
        }
        try (Member member = fromCopy.resume("127.0.0.1:0")) {
            assertThat(ReplicatedMap.of(member, MAP).get("colour").map(MapValue::bytes))
                    .hasValueSatisfying(value -> assertThat(value).isEqualTo("green".getBytes(UTF_8)));
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
