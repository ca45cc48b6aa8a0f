package dev.pando.compare;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** The options of the {@code all} command, and the steps that follow from them. */
final class Plan {
    enum Part {
        MACHINE,
        RATES,
        DISK,
        FAILOVER,
        MEMORY,
        VERIFY
    }

    private static final List<String> SMALL_HEAP = List.of("-Xmx256m");
    private static final String SMALL_HEAP_LABEL = "--label small-heap";
    private static final int FAILOVERS_PER_GROUP = 10;

    /** Ratis keeps the JIT compiler busy much longer than the others, so it gets this multiple of the warm-up. */
    private static final int RATIS_WARM_UP = 3;

    @Option(names = "--peers", split = ",", description = "Libraries to measure. Default: all.")
    private List<String> peers = Peers.names();

    @Option(names = "--parts", split = ",", description = "Any of ${COMPLETION-CANDIDATES}. Default: all.")
    private Set<Part> parts = EnumSet.allOf(Part.class);

    @Option(
            names = "--in-flight",
            split = ",",
            description = "Any of 1, 16, 256 and 4096 appends in flight. Default: all.")
    private List<Integer> inFlight =
            Setting.RATES.stream().map(Setting::inFlight).toList();

    @Option(names = "--repetitions", defaultValue = "3", description = "Runs of each measurement. Default: 3.")
    private int repetitions;

    @Option(names = "--warmup", defaultValue = WarmUp.DEFAULT_SECONDS, description = WarmUp.DESCRIPTION)
    private double warmUp;

    @Option(names = "--seconds", defaultValue = "5", description = "Duration of each measurement. Default: 5.")
    private double seconds;

    @Option(
            names = "--failovers",
            defaultValue = "50",
            description = "SIGKILL failovers of Pando. It gets two fifths as many with SIGSTOP, and each other library"
                    + " a tenth as many with SIGKILL. Default: 50.")
    private int failovers;

    /** Returns the steps in order, the main comparison first. */
    List<Step> steps() {
        List<Step> steps = new ArrayList<>();
        // The disk's speed drifts, so the limits are measured directly before Pando, which is the first library.
        if (parts.contains(Part.MACHINE)) {
            for (int repetition = 1; repetition <= repetitions; repetition++) {
                steps.add(step(
                        Step.NO_PEER, repetition, "machine" + inFlightOption() + " --seconds " + text(seconds / 2)));
            }
        }
        if (parts.contains(Part.RATES)) {
            peers.forEach(peer -> steps.add(rates(peer)));
        }
        if (parts.contains(Part.FAILOVER)) {
            peers.forEach(peer -> addFailovers(steps, peer));
        }
        if (peers.contains(Peers.PANDO)) {
            addPandoOnly(steps);
        }
        if (parts.contains(Part.VERIFY)) {
            peers.forEach(peer -> steps.add(step(peer, 1, "verify --seconds " + text(seconds))));
        }
        return steps;
    }

    private String inFlightOption() {
        return " --in-flight " + inFlight.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    private double warmUp(String peer) {
        return peer.equals(Peers.RATIS) ? warmUp * RATIS_WARM_UP : warmUp;
    }

    /** Repeats within one JVM, because the warm-up takes much longer than a measurement. */
    private Step rates(String peer) {
        return step(peer, 1, "run" + inFlightOption() + " --rounds " + repetitions + durations(warmUp(peer), seconds));
    }

    private void addFailovers(List<Step> steps, String peer) {
        if (peer.equals(Peers.PANDO)) {
            addFailovers(steps, peer, "KILL", failovers, FAILOVERS_PER_GROUP);
            addFailovers(steps, peer, "STOP", Math.max(1, failovers * 2 / 5), FAILOVERS_PER_GROUP);
        } else {
            // A new group each time, because not every library can restart a killed member immediately.
            addFailovers(steps, peer, "KILL", Math.max(1, failovers / 10), 1);
        }
    }

    private static void addFailovers(List<Step> steps, String peer, String signal, int count, int perGroup) {
        for (int done = 0; done < count; done += perGroup) {
            String command = "failover --signal " + signal + " --count " + Math.min(perGroup, count - done);
            steps.add(step(peer, done / perGroup + 1, command));
        }
    }

    private void addPandoOnly(List<Step> steps) {
        if (parts.contains(Part.DISK)) {
            steps.add(step(Peers.PANDO, 1, "run --disk 256,64 --seconds " + text(seconds)));
        }
        if (parts.contains(Part.MEMORY)) {
            steps.add(step(Peers.PANDO, 1, "idle"));
            steps.add(withSmallHeap("run --in-flight 256,4096" + durations(warmUp / 4, seconds)));
        }
    }

    private static Step withSmallHeap(String command) {
        Step step = step(Peers.PANDO, 1, command + " " + SMALL_HEAP_LABEL);
        return new Step(step.peer(), SMALL_HEAP, step.arguments(), step.repetition());
    }

    private static Step step(String peer, int repetition, String command) {
        String line = peer.equals(Step.NO_PEER) ? command : command + " --peer " + peer;
        return new Step(peer, List.of(), List.of(line.split(" ", -1)), repetition);
    }

    private static String durations(double warmUp, double seconds) {
        return " --warmup " + text(warmUp) + " --seconds " + text(seconds);
    }

    private static String text(double value) {
        return BigDecimal.valueOf(Json.round(value, 3)).stripTrailingZeros().toPlainString();
    }
}
