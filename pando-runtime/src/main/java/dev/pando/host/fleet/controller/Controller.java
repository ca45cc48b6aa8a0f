package dev.pando.host.fleet.controller;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.Ledger;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.metadata.OperationRecord;
import dev.pando.internal.loop.SingleFlight;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Manages a fleet for one term of its metadata group. The host that leads that group creates a controller, and calls it
 * on the fleet's event loop. The controller runs each recorded operation ({@link OperationRun}), watches the hosts
 * ({@link HostMonitor}), and chooses the metadata group's voters ({@link MetadataVoters}).
 *
 * <p>A controller passes nothing on to the next. The next one reads the goals from the metadata, and plans again.
 *
 * <p>A group has only one task at a time, and only one operation at a time moves replicas.
 */
public final class Controller {
    private final Mandate mandate;
    private final HostMonitor monitor;
    private final MetadataVoters voters;
    private final TaskRunner tasks;
    private final SingleFlight takeOver;
    private final SingleFlight upgrade = new SingleFlight(this::upgrade);
    private final Set<Long> startedTokens = new HashSet<>();
    private boolean hasTakenOver;

    /** @param replaceAfter how long a host may be down before its replicas are moved; null to never move them */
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

    /** Commits this controller's first command, after which the metadata rejects those of earlier controllers. */
    private CompletableFuture<?> takeOver() {
        if (hasTakenOver) {
            return completedFuture(true);
        }
        return mandate.group().read().thenCompose(this::submitTakeOver);
    }

    private CompletableFuture<Void> submitTakeOver(Metadata before) {
        return mandate.submit(new Command.TakeOver()).thenRun(() -> onTakenOver(before));
    }

    private void onTakenOver(Metadata before) {
        ClusterId fleet = before.lineage().id();
        mandate.log().info("This host is the controller of fleet {}.", fleet);
        hasTakenOver = true;
        boolean hadEarlierController = before.term() != 0;
        startOperations(before, /* isInherited= */ hadEarlierController);
        onChange();
    }

    /**
     * Starts the {@link Ledger}, the metadata's record of deletions and recoveries, once the fleet awaits no host.
     */
    private CompletableFuture<?> upgrade() {
        Metadata state = mandate.state();
        if (state.ledger().isPresent() || !state.whyIncomplete().isEmpty()) {
            return completedFuture(true);
        }
        return mandate.submit(new Command.Upgrade())
                .thenCompose(done -> mandate.group().refresh());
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
            startOperations(mandate.state(), /* isInherited= */ false);
        }
    }

    /** @param isInherited whether an earlier controller may have begun the operations */
    private void startOperations(Metadata state, boolean isInherited) {
        startedTokens.removeIf(token -> !state.isRunning(token));
        for (OperationRecord operation : state.running().toList()) {
            boolean isNew = startedTokens.add(operation.token());
            if (isNew) {
                OperationRun run = new OperationRun(mandate, monitor, voters, tasks, operation, isInherited);
                run.round();
            }
        }
    }
}
