package dev.pando.core.scenario;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs a script that drives Raft cores step by step. Each line is a command, a comment, or the output that an earlier
 * run recorded for the command above it. {@code scenarios/README.txt} describes the syntax.
 */
final class Script {
    private @Nullable ScriptedCluster cluster;

    private Script() {}

    /**
     * Returns the script with the actual output after each command. A command that fails ends the run: its output is
     * the error, and the remaining lines are kept as they are.
     */
    static List<String> run(List<String> lines) {
        Script script = new Script();
        List<String> result = new ArrayList<>();
        boolean hasFailed = false;
        for (String line : lines) {
            boolean isStaleOutput = isError(line) || (isOutput(line) && !hasFailed);
            if (isStaleOutput) {
                continue;
            }
            result.add(line);
            boolean isBlankOrComment = line.isEmpty() || line.startsWith("#");
            if (!hasFailed && !isBlankOrComment) {
                try {
                    result.addAll(script.execute(new Command(line)));
                } catch (RuntimeException e) {
                    result.add("=> error: " + e);
                    hasFailed = true;
                }
            }
        }
        return result;
    }

    static boolean isError(String line) {
        return line.startsWith("=> error: ");
    }

    private static boolean isOutput(String line) {
        return line.startsWith("=>") || line.startsWith(" ");
    }

    private List<String> execute(Command command) {
        String verb = command.next();
        List<String> output = List.of();
        if (verb.equals("cluster")) {
            cluster = new ScriptedCluster(command);
        } else if (cluster == null) {
            throw new IllegalArgumentException("The first command must be 'cluster'.");
        } else {
            output = cluster.execute(verb, command);
        }
        command.requireEnd();
        return output;
    }
}
