package dev.pando.examples.tutorial;

import dev.pando.CommandRejectedException;
import dev.pando.Machine;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.examples.Seats;
import java.nio.file.Path;

/** Step 2 of docs/guide/tutorial.md: submits a command that succeeds and one that is rejected. */
public final class Reserve {
    public static void main(String[] args) {
        RaftOptions options = Raft.options().machine(Seats.TYPE, Seats::new).dataDir(Path.of(args[0], "single"));
        try (Member member = options.start(":0")) {
            Machine<String, String> seats = member.machine(Seats.TYPE);
            System.out.println("12A: " + seats.submit("12A ann"));
            seats.submit("12A bob");
        } catch (CommandRejectedException e) {
            System.out.println("rejected: " + e.getMessage());
        }
    }
}
