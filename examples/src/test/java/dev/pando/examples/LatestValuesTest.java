package dev.pando.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.Projection;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The projection of docs/guide/log.md, on a real member that stops and resumes. */
@Tag("real-clock")
@Tag("extended")
final class LatestValuesTest {
    @TempDir
    Path dir;

    private RaftOptions options() {
        return Raft.options().dataDir(dir).segmentBytes(8 << 10);
    }

    private static void append(Member member, int from, int to) {
        List<byte[]> payloads = new ArrayList<>();
        for (int i = from; i < to; i++) {
            payloads.add(("key" + i % 10 + "=" + i).getBytes(UTF_8));
        }
        member.log().appendAll(payloads);
    }

    private static Optional<String> get(Projection<LatestValues> values, String key) {
        return values.read(state -> state.get(key));
    }

    @Test
    void compactedValuesSurviveARestart() {
        try (Member member = options().start("127.0.0.1:0")) {
            Projection<LatestValues> values = member.log().project(LatestValues::new);
            member.log().append("not a pair".getBytes(UTF_8));
            append(member, 0, 2_000);
            assertThat(get(values, "key7")).hasValue("1997");
            assertThat(get(values, "key10")).isEmpty();
            values.compact();
            assertThat(member.log().firstIndex()).isGreaterThan(1);
        }
        try (Member member = options().resume("127.0.0.1:0")) {
            Projection<LatestValues> values = member.log().project(LatestValues::new);
            append(member, 2_000, 2_001);
            assertThat(get(values, "key0")).hasValue("2000");
            assertThat(get(values, "key7")).hasValue("1997");
        }
    }
}
