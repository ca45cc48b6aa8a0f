package com.example;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pando.Member;
import dev.pando.Raft;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-clock")
class NightShiftTest {
    private static final Duration INTERVAL = Duration.ofMillis(10);

    @TempDir
    Path dir;

    @Test
    void oneProcessWorksAndAnotherTakesOver() throws Exception {
        CompletableFuture<Long> ann = new CompletableFuture<>();
        CompletableFuture<Long> bob = new CompletableFuture<>();
        try (Member first = Raft.options().dataDir(dir.resolve("1")).start(":0")) {
            NightShift.schedule(first, "sweeping", INTERVAL, ann::complete);
            long annsToken = ann.get(1, TimeUnit.MINUTES);

            try (Member second = Raft.options()
                    .dataDir(dir.resolve("2"))
                    .join(":0", List.of(first.self().address()))) {
                NightShift.schedule(second, "sweeping", INTERVAL, bob::complete);
                first.leave();
                assertTrue(bob.get(1, TimeUnit.MINUTES) > annsToken);
            }
        }
    }
}
