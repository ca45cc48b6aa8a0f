package dev.pando.runtime.statemachine.evaluation;

import dev.pando.Readiness;
import dev.pando.internal.service.Evaluator;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.runtime.statemachine.lifecycle.HostedMachines;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds a transactional service whose stored state the running release of the application cannot handle. */
public final class Incompatibilities {
    private Incompatibilities() {}

    /** Returns the readiness for the first service that has a reason; null if none has. */
    public static @Nullable Readiness first(
            HostedMachines machines, Function<Evaluator<?>, @Nullable String> reasonOf) {
        for (HostedMachine<?, ?> hosted : machines.all()) {
            String reason = hosted.machine() instanceof Evaluator<?> evaluator ? reasonOf.apply(evaluator) : null;
            if (reason != null) {
                return new Readiness(
                        Readiness.State.INCOMPATIBLE,
                        "Service '" + hosted.type().name() + "': " + reason);
            }
        }
        return null;
    }
}
