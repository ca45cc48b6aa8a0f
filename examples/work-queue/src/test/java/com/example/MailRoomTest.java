package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pando.Member;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-clock")
class MailRoomTest {
    private final BlockingQueue<String> sent = new LinkedBlockingQueue<>();
    private final AtomicBoolean failed = new AtomicBoolean();

    @TempDir
    Path dir;

    @Test
    void everyMailIsSentDespiteAFailedAttempt() throws Exception {
        Consumer<String> sender = mail -> {
            if (!failed.getAndSet(true)) {
                throw new IllegalStateException("the line is dead");
            }
            sent.add(mail);
        };
        try (Member first = MailRoom.options(dir.resolve("1")).start(":0");
                Member second = MailRoom.options(dir.resolve("2"))
                        .join(":0", List.of(first.self().address()));
                MailRoom ours = new MailRoom(first, sender);
                MailRoom theirs = new MailRoom(second, sender)) {
            ours.post("to Ann");
            theirs.post("to Bob");
            ours.post("to Eve");

            Set<String> all = new TreeSet<>();
            while (all.size() < 3) {
                all.add(sent.poll(1, TimeUnit.MINUTES));
            }
            assertEquals(Set.of("to Ann", "to Bob", "to Eve"), all);
        }
    }
}
