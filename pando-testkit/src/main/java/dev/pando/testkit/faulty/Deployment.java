package dev.pando.testkit.faulty;

import dev.pando.Codec;
import dev.pando.RaftOptions;
import dev.pando.testkit.recovery.Node;
import dev.pando.testkit.recovery.Site;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.world.SeededRandom;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The simulated application of one run, on all nodes. The seed chooses its defects and habits, the {@link Trait}s.
 *
 * <p>During the run, the operator publishes numbered releases of the application, and installs them on nodes. Each time
 * that a node starts, it calls {@link #register}, which creates an {@link AppProcess} of the installed release. This
 * class also holds the checks that all processes report to. Runs on the simulation's thread.
 */
public final class Deployment implements Site.Application {
    private static final int ENTRIES_PER_SNAPSHOT = 12;

    final Site site;
    final SkipChecks skips;
    final ResultChecks results;
    final DivergenceChecks divergence;

    private final Set<Trait> traits = EnumSet.noneOf(Trait.class);

    /** The release with which each machine starts next. Releases count from 0. */
    private final Map<Node, Integer> installed = new HashMap<>();

    private final Map<Node, AppProcess> processes = new HashMap<>();
    private int latestRelease;

    /** The first release whose factory always returns a new instance. */
    private int factoryFixedIn = Integer.MAX_VALUE;

    public Deployment(Site site) {
        this.site = site;
        this.skips = new SkipChecks(site);
        this.results = new ResultChecks(site, skips);
        this.divergence = new DivergenceChecks(site);
        SeededRandom random = site.world.newRandom("traits");
        for (Trait trait : Trait.values()) {
            boolean isChosen = random.nextBoolean();
            if (isChosen) {
                traits.add(trait);
            }
        }
    }

    boolean has(Trait trait) {
        return traits.contains(trait);
    }

    @Override
    public RaftOptions register(Node node, RaftOptions base) {
        if (processes.isEmpty()) {
            site.note(node, "runs an application with " + traits);
        }
        AppProcess process = new AppProcess(this, node, installed.getOrDefault(node, 0));
        processes.put(node, process);
        Codec<Statement> codec = resultsOf(process.release);
        boolean areEncodingsMixed = site.serving().stream()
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

    /** Returns a machine's latest process, which may have ended. */
    AppProcess process(Node node) {
        return Objects.requireNonNull(processes.get(node));
    }

    int latestRelease() {
        return latestRelease;
    }

    /** Publishes a release that fixes the handling of all commands so far. */
    int publishRelease() {
        latestRelease++;
        return latestRelease;
    }

    /** Like {@link #publishRelease}, but the release also fixes {@link Trait#HELD_INSTANCE}. */
    int publishSoundRelease() {
        factoryFixedIn = publishRelease();
        return factoryFixedIn;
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

    /**
     * Returns a release's codec for results. With {@link Trait#CHANGING_RESULTS}, every release has its own encoding.
     * Two releases may declare the same version, so odd releases use another codec class. Any two encodings thus differ
     * in the version or in the class, by which Pando can tell them apart.
     */
    Codec<Statement> resultsOf(int release) {
        if (!has(Trait.CHANGING_RESULTS)) {
            return Statement.CODEC;
        }
        int addedFields = 2 * versionOf(release);
        return release % 2 == 0
                ? new Statement.Format(addedFields)
                : new Statement.OtherFormat(new Statement.Format(addedFields + 1));
    }

    void install(Node node, int release) {
        site.note(node, "gets release " + release);
        installed.put(node, release);
    }
}
