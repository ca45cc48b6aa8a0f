package dev.pando.lab.demo;

import java.util.Arrays;
import java.util.stream.Collectors;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** The demo scenarios, with their default and allowed sizes. */
enum Scenario {
    /** The scenario that {@link Demo} runs. */
    DEFAULT("default", 3, 1, 9, 1),
    GROW_SHRINK("grow-shrink", 7, 2, 9, 3),
    ROLLING_RESTART("rolling-restart", 3, 3, 9, 3),
    REPLACE("replace", 3, 3, 9, 4),
    ONE_TWO_ONE("one-two-one", 2, 2, 2, 50),
    /** The scenario that {@link ShardsDemo} runs. Its members are the hosts with which it starts. */
    SHARDS("shards", 3, 3, 8, 1);

    private final String label;
    private final int members;
    private final int minMembers;
    private final int maxMembers;
    private final int rounds;

    Scenario(String label, int members, int minMembers, int maxMembers, int rounds) {
        this.label = label;
        this.members = members;
        this.minMembers = minMembers;
        this.maxMembers = maxMembers;
        this.rounds = rounds;
    }

    /** The name on the command line. */
    String label() {
        return label;
    }

    /** The default for {@code --members}. */
    int members() {
        return members;
    }

    /** Whether the scenario supports this value of {@code --members}. */
    boolean supportsMembers(int count) {
        return count >= minMembers && count <= maxMembers;
    }

    /** The supported values of {@code --members}, for error messages. */
    String memberRange() {
        return minMembers == maxMembers ? String.valueOf(maxMembers) : minMembers + " to " + maxMembers;
    }

    /** The default for {@code --rounds}. */
    int rounds() {
        return rounds;
    }

    static String labels() {
        return Arrays.stream(values()).map(Scenario::label).collect(Collectors.joining(", "));
    }

    /** Parses {@code --scenario}. */
    static final class Converter implements ITypeConverter<Scenario> {
        @Override
        public Scenario convert(String text) {
            return Arrays.stream(values())
                    .filter(scenario -> scenario.label.equals(text))
                    .findFirst()
                    .orElseThrow(() -> new TypeConversionException(
                            "unknown scenario '" + text + "'; expected one of: " + labels()));
        }
    }
}
