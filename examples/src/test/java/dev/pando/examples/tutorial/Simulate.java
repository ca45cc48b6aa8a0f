package dev.pando.examples.tutorial;

import dev.pando.examples.Seats;
import dev.pando.testkit.MachineSimulation;
import dev.pando.testkit.Violation;

/** Step 6 of docs/guide/tutorial.md: runs the state machine under simulated faults. */
public final class Simulate {
    public static void main(String[] args) {
        try {
            MachineSimulation.of(Seats.TYPE, Seats::new, random -> random.nextInt(20) + "A guest" + random.nextInt(5))
                    .queries(random -> random.nextInt(20) + "A")
                    .seeds(1)
                    .run();
            System.out.println("passed");
        } catch (Violation violation) {
            System.out.println("failed: " + violation.what());
            System.err.println(violation.detail());
        }
    }
}
