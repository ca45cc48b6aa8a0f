package dev.pando.testkit.run;

import dev.pando.Alarm;
import dev.pando.MachinesStatus;
import dev.pando.MachinesStatus.MachineStatus;
import dev.pando.Status;
import dev.pando.internal.format.MachineState;
import dev.pando.testkit.Violation;
import dev.pando.testkit.fault.OperatorCheck;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * Checks that Pando's safeguards leave a correct application alone. The other checks look for lost data, so a safeguard
 * that stopped everything would pass them. Stateless.
 */
final class NeedlessStops {
    private NeedlessStops() {}

    /**
     * Checks that a member has no alarm without a cause, and no halt except at a command that has thrown, as poison
     * commands do.
     */
    static void check(Status status, BiPredicate<Status, Alarm> hasCause, Consumer<Violation> onViolation) {
        Consumer<String> fail = finding -> onViolation.accept(OperatorCheck.NO_NEEDLESS_STOP.violation(
                "the application is correct, but member " + status.self().brief() + " reports: " + finding));
        status.alarms().stream()
                .filter(alarm -> !hasCause.test(status, alarm))
                .forEach(alarm -> fail.accept(alarm.message()));
        for (MachineStatus machine :
                status.machines().map(MachinesStatus::details).orElse(List.of())) {
            boolean isAtFailedCommand = machine.trouble().contains(" failed to apply entry ");
            if (MachineState.HALTED.matches(machine.state()) && !isAtFailedCommand) {
                fail.accept(machine.trouble());
            }
        }
    }

    /** Checks that no host or replica has stopped without a cause. Each element describes one that has. */
    static void checkNone(List<String> stopsWithoutCause, Consumer<Violation> onViolation) {
        for (String stop : stopsWithoutCause) {
            onViolation.accept(
                    OperatorCheck.NO_NEEDLESS_STOP.violation("no declaration or proof gives a cause, but " + stop));
        }
    }
}
