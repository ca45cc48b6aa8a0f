package dev.pando.host.agent;

import dev.pando.host.agent.LocalFleet.Attachment;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.internal.Failures;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Runs the {@link Reconciler} in rounds. A reconciler lasts only as long as one running replica of the metadata group,
 * so this class keeps what must outlast it: the groups that await a comparison. After a successful round, it records
 * the fleet's hosts in the data directory. The {@linkplain dev.pando.host.agent package description} defines the terms.
 *
 * <p>{@link FleetAgent} runs one round at a time, on the fleet's loop.
 */
final class ReconcileRounds {
    private final FleetHost host;
    private final LocalFleet local;
    private final Enrolment enrolment;
    private final DirectCalls direct;
    private final FormerMetadata former;

    /** The groups whose replicas the next round compares with the metadata. */
    private final NavigableSet<String> changed = new ConcurrentSkipListSet<>();

    ReconcileRounds(FleetHost host, LocalFleet local, Enrolment enrolment, DirectCalls direct, FormerMetadata former) {
        this.host = host;
        this.local = local;
        this.enrolment = enrolment;
        this.direct = direct;
        this.former = former;
    }

    /** Includes a group in the next round. Called by any thread. */
    void markChanged(String group) {
        changed.add(group);
    }

    /** Runs one round. */
    CompletableFuture<?> run(Attachment attached) {
        List<String> names = takeChangedGroups();
        // An enrolling host also submits its former metadata, which may have names that this fleet lacks.
        Metadata submitted = attached.reconciler().isEnrolled() ? Metadata.EMPTY : former.state();
        return attached.reconciler()
                .run(names, submitted)
                .thenCompose(done -> direct.abandonInterrupted(attached.group()))
                .thenRun(() -> onReconciled(attached, submitted))
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        local.onRoundFailed(Failures.messageOf(Failures.unchecked(failure)));
                    }
                });
    }

    private List<String> takeChangedGroups() {
        List<String> names = new ArrayList<>();
        for (String name = changed.pollFirst(); name != null; name = changed.pollFirst()) {
            names.add(name);
        }
        return names;
    }

    private void onReconciled(Attachment attached, Metadata submitted) {
        Metadata state = attached.group().state();
        host.releaseUploads(state);
        if (state.lineage().id().equals(enrolment.fleet())) {
            enrolment.save(enrolment.fleet(), state.hosts().keySet());
            if (attached.equals(local.attachment())) {
                former.onSubmitted(submitted);
            }
        }
    }
}
