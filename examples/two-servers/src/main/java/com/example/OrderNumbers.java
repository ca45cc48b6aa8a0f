package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.recipes.ReplicatedCounter;
import java.nio.file.Path;
import java.util.Scanner;

/** Issues unique order numbers. The application needs no code for the witness, which is just one of its peers. */
public final class OrderNumbers {
    private static final String PEERS = "localhost:10240,localhost:10241,localhost:10242";

    private final ReplicatedCounter counter;

    public OrderNumbers(Member member) {
        this.counter = ReplicatedCounter.of(member, "orders");
    }

    /** Returns the options of an application instance. */
    public static RaftOptions options(Path data) {
        return ReplicatedCounter.register(Raft.options().dataDir(data), "orders");
    }

    public long next() {
        return counter.add(1);
    }

    /** The argument is this instance's address among the peers. Prints a number for each line of input. */
    public static void main(String[] args) {
        Path data = Path.of("data", args[0].replace(':', '-'));
        try (Member member = options(data).peers(PEERS).run(args[0]);
                Scanner lines = new Scanner(System.in, UTF_8)) {
            OrderNumbers numbers = new OrderNumbers(member);
            System.out.println("Ready. Press Enter for an order number.");
            while (lines.hasNextLine()) {
                lines.nextLine();
                System.out.println(numbers.next());
            }
        }
    }
}
