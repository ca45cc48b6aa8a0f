package dev.pando.campaigns.faulty;

import dev.pando.Codec;
import dev.pando.InvalidDataException;
import dev.pando.RaftOptions;
import dev.pando.campaigns.recovery.Node;
import dev.pando.campaigns.recovery.Site;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.world.ResultsFiles;
import dev.pando.testkit.world.SeededRandom;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The simulated application of one run, on all nodes. The seed chooses its defects and habits, the {@link Trait}s.
 *
 * <p>Some runs, and all runs with a witness, are about rollouts. Their application has no defect, except that one
 * release may change what a command does. That release either declares no new version, or does not check which is
 * active.
 *
 * <p>During the run, the operator publishes numbered releases of the application, and installs them on nodes. Each time
 * that a node starts, it calls {@link #register}, which creates an {@link AppProcess} of the installed release. This
 * class also holds the checks that all processes report to. Runs on the simulation's thread.
 */
public final class Deployment implements Site.Application {
    private static final int ENTRIES_PER_SNAPSHOT = 12;
    private static final int ROLLOUTS_PER_MILLE = 350;
    private static final int NEVER = Integer.MAX_VALUE;

    final Site site;
    final SkipChecks skips;
    final ResultChecks results;
    final DivergenceChecks divergence;
    final AlarmChecks alarms;
    final boolean isAboutRollouts;

    /** Whether each start finds no recorded results, so that only other members can contradict a replay. */
    private final boolean losesResults;

    /** The release that mishandles every deposit, or {@link #NEVER}. */
    private int faultyRelease = NEVER;

    private final Set<Trait> traits = EnumSet.noneOf(Trait.class);

    /** The release with which each machine starts next. Releases count from 0. */
    private final Map<Node, Integer> installed = new HashMap<>();

    private final Map<Node, AppProcess> processes = new HashMap<>();
    private int latestRelease;

    /** The first release whose factory always returns a new instance. */
    private int factoryFixedIn = NEVER;

    public Deployment(Site site, boolean hasWitnesses) {
        this.site = site;
        this.skips = new SkipChecks(site);
        this.results = new ResultChecks(site, skips);
        this.divergence = new DivergenceChecks(site);
        this.alarms = new AlarmChecks(this);
        SeededRandom random = site.world.newRandom("traits");
        for (Trait trait : Trait.values()) {
            boolean isChosen = random.nextBoolean();
            if (isChosen) {
                traits.add(trait);
            }
        }
        losesResults = site.world.newRandom("recorded results").nextBoolean();
        isAboutRollouts = random.happens(ROLLOUTS_PER_MILLE) || hasWitnesses;
        if (isAboutRollouts) {
            Trait.TRIGGERED.forEach(traits::remove);
            traits.remove(Trait.HELD_INSTANCE);
            faultyRelease = random.oneOf(List.of(1, 1, 2, NEVER, NEVER));
        }
    }

    /** Returns whether the application has had no defect so far. */
    boolean isCorrect() {
        return isAboutRollouts && latestRelease < faultyRelease;
    }

    /** Returns the running members that have no cause to halt. */
    public Stream<LocalMember> correctMembers() {
        return site.uncompromisedMembers().filter(member -> isCorrect() && !alarms.wasReplaced(member));
    }

    void makeNextReleaseFaulty() {
        faultyRelease = latestRelease + 1;
    }

    boolean isFaulty(int release) {
        return release == faultyRelease;
    }

    /** Returns the nodes that run the application, which are all except witnesses. */
    List<Node> nodes() {
        return site.nodes(node -> !node.machine.isWitness());
    }

    List<Node> serving() {
        return site.serving().stream().filter(node -> !node.machine.isWitness()).toList();
    }

    boolean has(Trait trait) {
        return traits.contains(trait);
    }

    @Override
    public RaftOptions register(Node node, RaftOptions base) {
        if (processes.isEmpty()) {
            site.note(
                    node,
                    "runs an application with " + traits
                            + (faultyRelease == NEVER ? "" : ", faulty in release " + faultyRelease));
        }
        if (losesResults) {
            ResultsFiles.delete(node.machine);
        }
        AppProcess process = new AppProcess(this, node, installed.getOrDefault(node, 0));
        processes.put(node, process);
        Codec<Statement> codec = resultsOf(process.release);
        boolean areEncodingsMixed = serving().stream()
                .map(other -> resultsOf(process(other).release))
                .anyMatch(otherCodec -> !otherCodec.equals(codec));
        site.reached.reachedIf(areEncodingsMixed, Situation.RESULT_ENCODINGS_MIXED);
        divergence.starting(node);
        skips.starting(node);
        RaftOptions options = base;
        for (String name : Ledger.NAMES) {
            options = process.register(name, options);
        }
        return has(Trait.FREQUENT_SNAPSHOTS)
                ? options.compaction(log -> log.entries() >= ENTRIES_PER_SNAPSHOT)
                : options;
    }

    @Override
    public boolean hasFailedToStart(Node node) {
        AppProcess process = process(node);
        boolean isRejectedAsOld = node.failure instanceof InvalidDataException && process.isOutdated();
        return process.hasFailedToStart() || isRejectedAsOld;
    }

    /** Returns a machine's latest process, which may have ended. */
    AppProcess process(Node node) {
        return Objects.requireNonNull(processes.get(node));
    }

    int latestRelease() {
        return latestRelease;
    }

    /** Publishes a release that fixes the handling of all commands so far, unless it is the faulty one. */
    int publishRelease() {
        latestRelease++;
        return latestRelease;
    }

    /** Like {@link #publishRelease}, but this and all later releases have no defect. */
    int publishSoundRelease() {
        if (faultyRelease > latestRelease) {
            faultyRelease = NEVER;
        }
        int release = publishRelease();
        factoryFixedIn = Math.min(factoryFixedIn, release);
        return release;
    }

    /** Returns whether a release's factory wrongly returns the same instance at every call. */
    boolean holdsInstance(int release) {
        return has(Trait.HELD_INSTANCE) && release < factoryFixedIn;
    }

    /**
     * Returns the state machine version that a release declares. If versions are declared, each odd release raises it.
     */
    int versionOf(int release) {
        return has(Trait.DECLARED_VERSIONS) ? (release + 1) / 2 : 0;
    }

    /** Returns a release's codec for results. Every release can decode the results of all others. */
    Codec<Statement> resultsOf(int release) {
        int encodingRelease = has(Trait.CHANGING_RESULTS) ? release : 0;
        return has(Trait.JSON_RESULTS)
                ? new Statement.JsonFormat(encodingRelease)
                : new Statement.Format(versionOf(encodingRelease));
    }

    /** Returns whether Pando promises to compare the results of two releases. */
    boolean areCompared(int release, int otherRelease) {
        return has(Trait.JSON_RESULTS) || versionOf(release) == versionOf(otherRelease);
    }

    void install(Node node, int release) {
        site.note(node, "gets release " + release);
        installed.put(node, release);
    }
}
