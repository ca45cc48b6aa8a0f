package dev.pando.examples.tutorial;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.examples.Seats;
import java.nio.file.Path;

/** Step 4 of docs/guide/tutorial.md: takes a snapshot and resumes from it. */
public final class Compact {
    public static void main(String[] args) {
        RaftOptions options = Raft.options().machine(Seats.TYPE, Seats::new).dataDir(Path.of(args[0], "single"));
        try (Member member = options.resume(":0")) {
            member.machine(Seats.TYPE).submit("12B bob");
            member.compactAsync().join();
        }
        try (Member member = options.resume(":0")) {
            System.out.println("restored 12B: " + member.machine(Seats.TYPE).read("12B"));
        }
    }
}
