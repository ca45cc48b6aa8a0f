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

/** The application of one run: its traits, the release on each machine, and the checks that its instances report to. */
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
            if (random.nextBoolean()) {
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
        boolean areMixed = site.serving().stream()
                .anyMatch(other -> !resultsOf(process(other).release).equals(resultsOf(process.release)));
        site.reached.reachedIf(areMixed, Situation.RESULT_ENCODINGS_MIXED);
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

    /** Publishes a release that also fixes the factory. */
    int publishSoundRelease() {
        factoryFixedIn = publishRelease();
        return factoryFixedIn;
    }

    boolean holdsInstance(int release) {
        return has(Trait.HELD_INSTANCE) && release < factoryFixedIn;
    }

    int versionOf(int release) {
        return has(Trait.DECLARED_VERSIONS) ? (release + 1) / 2 : 0;
    }

    /** Returns a release's codec for results. An encoding changes with the declared version or the codec's class. */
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
