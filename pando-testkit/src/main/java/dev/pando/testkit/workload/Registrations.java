package dev.pando.testkit.workload;

import dev.pando.Codec;
import dev.pando.CompactionPolicy;
import dev.pando.MachineType;
import dev.pando.RaftOptions;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.testkit.Violation;
import dev.pando.testkit.cluster.DiskFaultTracker;
import dev.pando.testkit.plan.Plan;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Registers the state machines of each starting member, correctly or with a mistake, and observes their instances. */
public final class Registrations {
    /** The approximate size of a command in the log. */
    private static final int COMMAND_BYTES = 200;

    /** The name of the key-value state machine, with the kind of a recipe. */
    private static final MachineType<byte[], KeyValueMachine.Answer> OTHER_KIND =
            new MachineType<>(KeyValueMachine.TYPE.name(), Codec.bytes(), KeyValueMachine.Answer.CODEC, "pando/map");

    private final World world;
    private final Plan.Workload plan;
    private final LocalDefects defects;
    private final FileMachines files;
    private final DiskFaultTracker disks;
    private final SituationCounter reached;
    private final Consumer<Violation> onViolation;
    private final SeededRandom random;

    /** The variant of each host that is being started with one. */
    private final Map<SimulatedMachine, Variant> variants = new HashMap<>();

    /** The time until which each host's snapshots throw. */
    private final Map<SimulatedMachine, Long> throwsUntilNanos = new HashMap<>();

    /** How a member's state machines differ from the cluster's. */
    public enum Variant {
        CORRECT,
        /** Lacks the state machine that is never used. */
        WITHOUT_SPARE,
        /** Lacks the key-value state machine. */
        WITHOUT_USED,
        /** Has another kind of state machine under the name of the key-value state machine. */
        OTHER_KIND,
        /** Has state machines although the log is raw, or none although the log belongs to them. */
        OTHER_LOG_USE
    }

    public Registrations(
            World world,
            Plan.Workload plan,
            DiskFaultTracker disks,
            LocalDefects defects,
            SituationCounter reached,
            Consumer<Violation> onViolation) {
        this.world = world;
        this.plan = plan;
        this.disks = disks;
        this.defects = defects;
        this.files = new FileMachines(world, plan, reached, onViolation);
        this.reached = reached;
        this.onViolation = onViolation;
        this.random = world.newRandom("snapshot failures");
    }

    public boolean hasMachines() {
        return plan.hasMachines();
    }

    /** Returns whether a log with this entry contradicts the variants that lack something in use. */
    public boolean showsUse(LogEntry entry) {
        return entry.kind() == EntryKind.DATA && entry.machine() == (hasMachines() ? KeyValueMachine.TYPE.id() : 0);
    }

    /** Runs {@code start}, during which a member that starts on this host registers the variant. */
    public void with(SimulatedMachine host, Variant variant, Runnable start) {
        variants.put(host, variant);
        try {
            start.run();
        } finally {
            variants.remove(host);
        }
    }

    /** Adds the state machines and the compaction policy to the options of one process. */
    public RaftOptions register(SimulatedMachine host, RaftOptions base) {
        Variant variant = variants.getOrDefault(host, Variant.CORRECT);
        if (hasMachines() == (variant == Variant.OTHER_LOG_USE)) {
            return base;
        }
        long every = plan.compactEvery();
        boolean givesViews = plan.machinesGiveViews();
        RaftOptions options =
                base.compaction(every == 0 ? CompactionPolicy.never() : CompactionPolicy.bySize(every * COMMAND_BYTES));
        if (plan.hasFiles()) { // a policy by size would take ever fewer checkpoints
            options = options.compaction(situation -> situation.entries() >= every);
        }
        if (variant != Variant.WITHOUT_USED) {
            options = files.register(
                    options,
                    variant == Variant.OTHER_KIND ? OTHER_KIND : KeyValueMachine.TYPE,
                    () -> new KeyValueMachine(givesViews));
        }
        HealthyHooks healthy = new HealthyHooks(host);
        TallyMachine.Hooks corrected = defects.corrected(host);
        TallyMachine.Hooks none = new TallyMachine.Hooks() {};
        // The fragile and the spare one always stay on the heap, so that snapshots have both kinds.
        options = files.register(options, TallyMachine.HEALTHY, () -> new TallyMachine(healthy, givesViews))
                .machine(TallyMachine.FRAGILE, () -> new TallyMachine(corrected, givesViews));
        options = files.register(options, TallyMachine.LOCAL, () -> new TallyMachine(defects.hooks(host), givesViews));
        options = files.register(options, TallyMachine.RETIRABLE, () -> new TallyMachine(none, givesViews));
        return variant == Variant.WITHOUT_SPARE
                ? options
                : options.machine(TallyMachine.SPARE, () -> new TallyMachine(none, givesViews));
    }

    /** Makes the snapshots and views of the healthy state machine on a host throw for a while. */
    public void throwInSnapshots(SimulatedMachine host, long forNanos) {
        throwsUntilNanos.merge(host, world.nowNanos() + forNanos, Math::max);
    }

    /** Ends all snapshot failures. */
    public void heal() {
        throwsUntilNanos.clear();
    }

    /** Observes all instances of the healthy state machine in one process. */
    private final class HealthyHooks implements TallyMachine.Hooks {
        private final SimulatedMachine host;
        private long lastIndex;

        HealthyHooks(SimulatedMachine host) {
            this.host = host;
        }

        @Override
        public void applies(long index) {
            boolean mayHaveRepairedFiles = plan.hasFiles() && (disks.wasCorrupted(host) || disks.hasTrouble(host));
            if (index <= lastIndex && !mayHaveRepairedFiles) {
                onViolation.accept(new Violation(
                        HealthyOperations.NAME,
                        "the healthy state machine on " + host + " was rebuilt: it received entry " + index
                                + " after entry " + lastIndex));
            }
            lastIndex = index;
        }

        @Override
        public void firedEarly(long index) {
            onViolation.accept(new Violation(
                    "DeadlinesFireOnTime", host + " called onDeadline at entry " + index + ", before any deadline"));
        }

        @Override
        public void createsView() {
            if (isThrowing() && random.happens(300)) {
                reached.reached(Situation.SNAPSHOT_THREW);
                throwUnchecked();
            }
        }

        @Override
        public void writes() throws IOException {
            if (isThrowing()) {
                reached.reached(Situation.SNAPSHOT_THREW);
                if (random.happens(250)) {
                    throw new IOException("The state cannot be serialized.");
                }
                throwUnchecked();
            }
        }

        private boolean isThrowing() {
            return world.nowNanos() < throwsUntilNanos.getOrDefault(host, Long.MIN_VALUE);
        }

        private void throwUnchecked() {
            switch (random.nextInt(3)) {
                case 0 -> throw new StackOverflowError();
                case 1 -> throw new NoClassDefFoundError("Serializer");
                default -> throw new IllegalStateException("The state cannot be serialized.");
            }
        }
    }
}
