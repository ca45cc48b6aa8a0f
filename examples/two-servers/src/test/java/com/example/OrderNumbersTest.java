package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pando.Member;
import dev.pando.Raft;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-clock")
class OrderNumbersTest {
    @TempDir
    Path dir;

    @Test
    void anInstanceGetsTheNumbersThatItMissedFromTheWitness() {
        try (Member a = OrderNumbers.options(dir.resolve("a")).start(":0");
                Member b = OrderNumbers.options(dir.resolve("b")).join(":0", via(a));
                Member c = Raft.options().witness().dataDir(dir.resolve("c")).join(":0", via(a))) {
            assertTrue(c.self().isWitness());
            assertEquals(1, new OrderNumbers(b).next());

            b.close(); // a and the witness are a quorum
            assertEquals(2, new OrderNumbers(a).next());

            a.close(); // of the other two, only the witness has stored number 2
            try (Member resumed =
                    OrderNumbers.options(dir.resolve("b")).resume(b.self().address())) {
                assertEquals(3, new OrderNumbers(resumed).next());
            }
        }
    }

    private static List<String> via(Member member) {
        return List.of(member.self().address());
    }
}
