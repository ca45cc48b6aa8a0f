package dev.pando.host.fleet.controller;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.core.feature.FeatureLevel;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.internal.loop.SingleFlight;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The controller of one term. It keeps nothing that a successor needs: each operation is planned again from a survey. */
public final class Controller {
    private final Mandate mandate;
    private final HostMonitor monitor;
    private final MetadataVoters voters;
    private final TaskRunner tasks;
    private final SingleFlight takeOver;
    private final SingleFlight upgrade = new SingleFlight(this::upgrade);
    private final Set<Long> started = new HashSet<>();
    private boolean hasTakenOver;

    public Controller(Mandate mandate, @Nullable Duration replaceAfter) {
        this.mandate = mandate;
        this.monitor = new HostMonitor(mandate, replaceAfter);
        this.voters = new MetadataVoters(mandate);
        this.tasks = new TaskRunner(mandate);
        this.takeOver = new SingleFlight(this::takeOver);
        takeOver.run();
    }

    public boolean isValid() {
        return mandate.isValid();
    }

    private CompletableFuture<?> takeOver() {
        if (hasTakenOver) {
            return completedFuture(true);
        }
        return mandate.group().read().thenCompose(before -> mandate.submit(new Command.TakeOver())
                .thenRun(() -> {
                    mandate.log()
                            .info(
                                    "This host is the controller of fleet {}.",
                                    before.lineage().id());
                    hasTakenOver = true;
                    start(before, /* isInherited= */ before.term() != 0);
                    onChange();
                }));
    }

    /** Starts the ledger once every host is known to support it. The command raises the protocol level. */
    private CompletableFuture<?> upgrade() {
        Metadata state = mandate.state();
        if (state.ledger().isPresent() || !state.whyIncomplete().isEmpty()) {
            return completedFuture(true);
        }
        boolean isSupported = mandate.group().member().status().members().stream()
                .allMatch(member -> member.protocolLevel() >= FeatureLevel.FLEET_LEDGER);
        return isSupported
                ? mandate.submit(new Command.Upgrade())
                        .thenCompose(done -> mandate.group().refresh())
                : completedFuture(true);
    }

    /** Called once per election timeout. */
    public void tick() {
        if (hasTakenOver) {
            monitor.tick();
            voters.adjust();
        } else {
            takeOver.run();
        }
    }

    /** Called after the metadata has changed. */
    public void onChange() {
        if (hasTakenOver) {
            upgrade.run();
            monitor.onChange();
            start(mandate.state(), false);
        }
    }

    private void start(Metadata state, boolean isInherited) {
        started.removeIf(token -> !state.isRunning(token));
        state.running().filter(operation -> started.add(operation.token())).forEach(operation -> new OperationRun(
                        mandate, monitor, voters, tasks, operation, isInherited)
                .round());
    }
}
