package dev.pando.lab.sim;

import dev.pando.cli.options.DurationConverter;
import dev.pando.cli.support.CheckedOptions;
import dev.pando.testkit.FaultKind;
import dev.pando.testkit.LogUse;
import dev.pando.testkit.PlanLimits;
import dev.pando.testkit.SimulationOptions;
import dev.pando.testkit.replay.FaultNames;
import dev.pando.testkit.replay.Replay;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/**
 * Command-line options that bound each simulation. {@link Replay} writes these options when it builds the command that
 * reproduces a run, so the two must agree.
 */
final class RunOptions extends CheckedOptions {
    private static final String ALL = "all";
    private static final String MEMBERSHIP = "membership";
    private static final String MISTAKES = "mistakes";
    private static final int MAX_GROUPS = 100;
    private static final BigDecimal MAX_SECONDS = BigDecimal.valueOf(86_400);

    @Option(
            names = "--members",
            paramLabel = "N|A-B",
            converter = MemberRange.Converter.class,
            description = "Cluster size before faults begin, 1 to 9. With a range, each seed picks a size. Default:"
                    + " 1-5, or 3-5 with --groups or --witnesses.")
    private @Nullable MemberRange members;

    @Option(
            names = "--witnesses",
            paramLabel = "N",
            description = "How many of the members are witnesses. They must be a minority of --members. Default: 0.")
    private int witnesses;

    @Option(
            names = "--groups",
            paramLabel = "N",
            description = "Simulate hosts that share this many groups, 1 to 100, instead of one cluster. --members is"
                    + " then the number of hosts.")
    private @Nullable Integer groups;

    @Option(
            names = "--standalone",
            description = "With --groups: the hosts form no fleet, and a simulated operator places the groups.")
    private boolean standalone;

    @Option(
            names = "--operator",
            description = "Simulate an operator who loses quorums, recovers, brings lost hosts back, and wipes, copies"
                    + " and rolls back disks. Checks that no data is lost silently, and that the remedies work.")
    private boolean operator;

    @Option(
            names = "--faulty-apps",
            description = "With --operator: the state machines throw, diverge and stall, and the operator skips,"
                    + " retires, restarts and rolls out releases. Checks that no acknowledged result is contradicted,"
                    + " and that only faulty rollouts stop.")
    private boolean faultyApps;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "30",
            converter = DurationConverter.Seconds.class,
            description = "Virtual seconds of fault injection, such as 30 or 2.5. Default: 30.")
    private BigDecimal seconds = BigDecimal.valueOf(30);

    @Option(
            names = "--operations-per-second",
            paramLabel = "N",
            description = "Maximum total client operations per virtual second. Default: ${DEFAULT-VALUE}.")
    private int operationsPerSecond = SimulationOptions.DEFAULT.maxOperationsPerSecond();

    @Option(
            names = "--faults",
            split = ",",
            paramLabel = "KIND",
            description = "Fault kinds to inject: comma-separated names, all or none. The name membership selects all"
                    + " kinds that add, remove or move members, and mistakes selects the errors of applications and"
                    + " operators. An unknown name prints the valid ones. Default: all.")
    private List<String> faults = List.of(ALL);

    @Option(names = "--without", split = ",", paramLabel = "KIND", description = "Fault kinds to exclude.")
    private List<String> without = List.of();

    @Option(
            names = "--often",
            split = ",",
            paramLabel = "KIND",
            description = "Fault kinds to enable in most seeds and inject more often than others.")
    private List<String> often = List.of();

    @Option(
            names = "--log",
            paramLabel = "any|machines|raw|files",
            converter = LogUses.class,
            description = "How the log is used: by state machines (machines), directly by listeners (raw), or chosen"
                    + " per seed (any). With files, the state machines keep their state in temporary files."
                    + " Default: any.")
    private LogUse logUse = LogUse.ANY;

    @Option(
            names = "--only-members",
            paramLabel = "N",
            description = "To replay a shrunk run: the maximum number of members.")
    private @Nullable Integer onlyMembers;

    @Option(
            names = "--only-faults",
            split = ",",
            paramLabel = "NUMBER",
            description = "To replay a shrunk run: the planned faults to inject, numbered from 0, or none.")
    private @Nullable List<String> onlyFaults;

    @Option(
            names = "--operations",
            paramLabel = "N",
            description = "To replay a shrunk run: the maximum number of client operations.")
    private @Nullable Integer operations;

    /** Parses {@code --log}, in the form that {@link Replay} writes. */
    static final class LogUses implements ITypeConverter<LogUse> {
        @Override
        public LogUse convert(String text) {
            return Arrays.stream(LogUse.values())
                    .filter(use -> Replay.nameOf(use).equals(text))
                    .findFirst()
                    .orElseThrow(() -> new TypeConversionException(
                            "'" + text + "' is invalid; expected any, machines, raw or files"));
        }
    }

    /** Converts to simulator options. An invalid value is a usage error. */
    SimulationOptions options() {
        check(seconds.compareTo(MAX_SECONDS) <= 0, "--seconds must be 0 to 86400, not " + seconds);
        check(operationsPerSecond >= 1, "--operations-per-second must be 1 or more, not " + operationsPerSecond);
        check(
                onlyMembers == null || (onlyMembers >= 1 && onlyMembers <= 9),
                "--only-members must be 1 to 9, not " + onlyMembers);
        check(operations == null || operations >= 0, "--operations must be 0 or more, not " + operations);
        check(
                groups == null || (groups >= 1 && groups <= MAX_GROUPS),
                "--groups must be 1 to " + MAX_GROUPS + ", not " + groups);
        check(groups == null || logUse != LogUse.RAW, "--log raw cannot be combined with --groups");
        check(groups != null || !standalone, "--standalone needs --groups");
        check(operator || !faultyApps, "--faulty-apps needs --operator");
        check(groups == null || !faultyApps, "--faulty-apps cannot be combined with --groups");
        check(!operator || !standalone, "--standalone cannot be combined with --operator");
        check(
                !operator || logUse == LogUse.ANY || logUse == LogUse.MACHINES,
                "--log " + Replay.nameOf(logUse) + " cannot be combined with --operator");
        checkCanOccur("--faults", faults);
        checkCanOccur("--often", often);
        MemberRange range = members != null ? members : new MemberRange(groups == null && witnesses == 0 ? 1 : 3, 5);
        checkWitnesses(range);
        Set<FaultKind> kinds = kinds("--faults", faults);
        kinds.removeAll(kinds("--without", without));
        PlanLimits plan = new PlanLimits(
                onlyMembers == null ? 0 : onlyMembers,
                faultNumbers(),
                operations == null ? Integer.MAX_VALUE : operations);
        return SimulationOptions.DEFAULT
                .members(range.min(), range.max())
                .faultTime(Duration.ofMillis(seconds.movePointRight(3).longValue()))
                .operationsPerSecond(operationsPerSecond)
                .faults(kinds)
                .often(kinds("--often", often))
                .logUse(logUse)
                .plan(plan)
                .groups(groups == null ? 0 : groups)
                .standalone(standalone)
                .operator(operator)
                .faultyApps(faultyApps)
                .witnesses(witnesses);
    }

    private void checkWitnesses(MemberRange range) {
        check(witnesses == 0 || groups == null, "--witnesses cannot be combined with --groups");
        check(
                witnesses >= 0 && witnesses <= (range.min() - 1) / 2,
                "--witnesses must be a minority of --members, not " + witnesses + " of " + range.min());
    }

    /** Rejects a list of faults of which none can occur. A list may have others too, as {@code all} does. */
    private void checkCanOccur(String option, List<String> names) {
        Set<FaultKind> kinds = kinds(option, names);
        if (kinds.isEmpty()) {
            return;
        }
        String given = option + ": " + String.join(", ", names);
        if (operator) {
            check(kinds.stream().anyMatch(FaultKind::canOccurWithOperator), given + " cannot occur with --operator");
            return;
        }
        check(
                kinds.stream().anyMatch(kind -> kind.canOccur(true) || kind.canOccur(false)),
                given + " can only occur with --operator");
        check(
                kinds.stream().anyMatch(kind -> kind.canOccur(groups != null)),
                given + (groups == null ? " can only occur with --groups" : " cannot occur with --groups"));
    }

    /** Whether the options require a single seed, because fault numbers are specific to a seed. */
    boolean isOfOneSeed() {
        return onlyFaults != null;
    }

    private Set<FaultKind> kinds(String option, List<String> names) {
        if (names.equals(List.of(ALL))) {
            return EnumSet.allOf(FaultKind.class);
        }
        Set<FaultKind> kinds = EnumSet.noneOf(FaultKind.class);
        if (!names.equals(List.of(Replay.NONE))) {
            names.forEach(name -> kinds.addAll(kindsNamed(option, name)));
        }
        return kinds;
    }

    private Set<FaultKind> kindsNamed(String option, String name) {
        return switch (name) {
            case MEMBERSHIP -> FaultKind.MEMBERSHIP;
            case MISTAKES -> FaultKind.MISTAKES;
            default -> Set.of(FaultNames.kind(name).orElseThrow(() -> unknown(option, name)));
        };
    }

    private CommandLine.ParameterException unknown(String option, String name) {
        String known = Arrays.stream(FaultKind.values()).map(FaultNames::of).collect(Collectors.joining(", "));
        return usageError(option + ": unknown fault '" + name + "'; expected one of: " + known + ", or " + MEMBERSHIP
                + " or " + MISTAKES + " for a group of faults (all and none cannot be combined with other names)");
    }

    private @Nullable SortedSet<Integer> faultNumbers() {
        if (onlyFaults == null) {
            return null;
        }
        SortedSet<Integer> numbers = new TreeSet<>();
        if (!onlyFaults.equals(List.of(Replay.NONE))) {
            for (String number : onlyFaults) {
                check(
                        number.matches("\\d{1,9}"),
                        "--only-faults takes comma-separated numbers from 0, or none, not '" + number + "'");
                numbers.add(Integer.valueOf(number));
            }
        }
        return numbers;
    }
}
