package dev.pando.runtime.node;

import dev.pando.Leadership;
import dev.pando.Member;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.env.Notifier;
import dev.pando.runtime.health.MachineHealth;
import dev.pando.runtime.statemachine.StateMachineRunner;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An application that acts as the leader needs the effects of all earlier leaders' entries. This class therefore
 * publishes a {@link Leadership} to the application's subscribers only once this member leads and has applied an entry
 * of its own term. No entry of an earlier term can follow that one (§3.6.2). It publishes an empty value when the
 * leadership ends, or a state machine halts. Runs on the node's event loop.
 */
final class LeadershipPublisher {
    private final NodeContext node;
    private final @Nullable StateMachineRunner machines;
    private final Notifier.Topic<Optional<Leadership>> topic;

    /** Without a subscriber, the next tick is early enough to notice the progress of the state machines. */
    private volatile boolean hasHadSubscriber;

    /** Set while this member leads and has committed an entry of its term. The state machines may still trail. */
    private @Nullable Leadership committed;

    /** The subscribers' latest value; null if that is empty. */
    private @Nullable Leadership published;

    private LongConsumer observer = term -> {};

    LeadershipPublisher(NodeContext node, @Nullable StateMachineRunner machines, Notifier notifier) {
        this.node = node;
        this.machines = machines;
        this.topic = notifier.newTopic(/* retainedValues= */ 1);
        topic.publish(Optional.empty());
    }

    /** Called by any thread. */
    Member.Subscription subscribe(Consumer<Optional<Leadership>> consumer) {
        hasHadSubscriber = true;
        return topic.subscribe(consumer);
    }

    /** Sets the only observer. It receives the published term, or 0 for none, now and after each update. */
    void observe(LongConsumer newObserver) {
        hasHadSubscriber = true;
        observer = newObserver;
        update();
    }

    /** Called on each tick, after progress or a change of leader, and when the node stops. */
    void update() {
        boolean leads = !node.isStopped() && node.isLeader() && !node.config().isWitness();
        if (committed != null && (!leads || committed.term() != node.term())) {
            committed = null;
            publish(null);
        }
        if (committed == null && leads && node.hasAppliedOwnTerm()) {
            committed = new Leadership(node.term(), node.appliedIndex());
            if (machines != null && hasHadSubscriber) {
                machines.whenApplied(committed.index(), this::update);
            }
        }
        if (committed != null) {
            publish(isApplied(committed.index()) ? committed : null);
        }
        observer.accept(published == null ? 0 : published.term());
    }

    /** The applied index alone does not decide, because it passes over the entries of a halted state machine. */
    private boolean isApplied(long index) {
        if (machines == null) {
            return true;
        }
        MachineHealth.Progress progress = machines.progress();
        boolean isHalted = progress.isHalted() || machines.haltMessage(/* ignoringRawEntries= */ false) != null;
        return progress.index() >= index && !isHalted && !machines.isRestoring();
    }

    private void publish(@Nullable Leadership leadership) {
        if (!Objects.equals(leadership, published)) {
            published = leadership;
            topic.publish(Optional.ofNullable(leadership));
        }
    }
}
