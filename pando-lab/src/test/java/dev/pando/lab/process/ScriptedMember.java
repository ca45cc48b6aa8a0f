package dev.pando.lab.process;

import dev.pando.testsupport.ChildJvm;
import java.io.IOException;
import java.util.List;

/** A fake member process whose first argument selects its behaviour. */
public final class ScriptedMember {
    private ScriptedMember() {}

    public static ProgramCommand that(String does) {
        return new ProgramCommand(ChildJvm.command(
                List.of("-XX:+NeverActAsServerClassMachine", "-XX:TieredStopAtLevel=1"), ScriptedMember.class, does));
    }

    public static void main(String[] args) throws IOException {
        switch (args[0]) {
            case "runs" -> {
                System.out.println("{\"event\":\"up\",\"member\":\"1a2b3c4d000000000000000000000001\","
                        + "\"address\":\"127.0.0.1:4711\"}");
                for (int read = System.in.read(); read >= 0; read = System.in.read()) {
                    System.out.println("{\"event\":\"usage\",\"cpuNs\":5E9,\"allocatedBytes\":\"NaN\",\"syncs\":7.0}");
                }
                System.out.println("{\"event\":\"closed\"}");
            }
            case "fails" -> {
                System.err.println("pando start: something first");
                System.err.println("pando start: Port 10240 is in use; give another.");
                System.exit(1);
            }
            case "babbles" -> System.out.println("this is not what was agreed on");
            default -> waitForEndOfInput();
        }
    }

    private static void waitForEndOfInput() throws IOException {
        while (System.in.read() >= 0) {
            // Discard the input.
        }
    }
}
