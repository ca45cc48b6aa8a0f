package dev.pando.examples.tutorial;

import dev.pando.Consistency;
import dev.pando.Machine;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.examples.Seats;
import java.nio.file.Path;

/** Step 3 of docs/guide/tutorial.md: resumes the member and queries it. */
public final class LookUp {
    public static void main(String[] args) {
        RaftOptions options = Raft.options().machine(Seats.TYPE, Seats::new).dataDir(Path.of(args[0], "single"));
        try (Member member = options.resume(":0")) {
            Machine<String, String> seats = member.machine(Seats.TYPE);
            System.out.println("12A: " + seats.read("12A"));
            System.out.println("14F: " + seats.read("14F", Consistency.LOCAL));
        }
    }
}
