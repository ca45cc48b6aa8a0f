package dev.pando.compatibility.programs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Member;
import dev.pando.RaftOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;

/**
 * A lone member whose state machine halts on request. Argument: the data directory. Prints its address. For each line
 * of standard input, it halts at a command or a deadline, and prints the halt's index.
 */
public final class HaltingMember {
    public static final String AT_COMMAND = FaultyNotes.FAIL;
    public static final String AT_DEADLINE = FaultyNotes.ARM;

    private HaltingMember() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        RaftOptions options = FaultyNotes.register(StoredData.options(Path.of(arguments[0])));
        try (Member member = options.start(StoredData.LISTEN)) {
            System.out.println(member.self().address());
            BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String request = requests.readLine(); request != null; request = requests.readLine()) {
                FaultyNotes.awaitRunning(member);
                System.out.println(FaultyNotes.halt(member, request));
            }
        }
    }
}
