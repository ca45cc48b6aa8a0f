package dev.pando.examples.tutorial;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.examples.Seats;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Step 5 of docs/guide/tutorial.md: runs three members, then stops and resumes the leader. */
public final class StopLeader {
    public static void main(String[] args) throws IOException {
        Path dir = Files.createTempDirectory(Path.of(args[0]), "cluster");
        RaftOptions options = Raft.options().machine(Seats.TYPE, Seats::new);
        Member a = options.dataDir(dir.resolve("a")).start(":0");
        String address = a.self().address();
        try (Member b = options.dataDir(dir.resolve("b")).join(":0", address);
                Member c = options.dataDir(dir.resolve("c")).join(":0", address)) {
            b.machine(Seats.TYPE).submit("1A cy");
            System.out.println("1A on c: " + c.machine(Seats.TYPE).read("1A"));
            System.out.println("a leads: " + a.isLeader());

            a.close();
            System.out.println("1B without a: " + b.machine(Seats.TYPE).submit("1B di"));
            System.out.println("b or c leads: " + (b.isLeader() || c.isLeader()));

            try (Member back = options.dataDir(dir.resolve("a")).resume(":0")) {
                System.out.println("1B on a: " + back.machine(Seats.TYPE).read("1B"));
            }
        }
    }
}
