package dev.pando;

import dev.pando.transport.Address;
import java.util.List;
import java.util.Objects;
import java.util.function.ObjIntConsumer;
import java.util.stream.Stream;

/**
 * The options of {@link Groups#rebalance} and {@link Groups#drain}. Instances are immutable: each setter returns a
 * modified copy, and rejects an invalid value immediately.
 *
 * @apiNote Application API.
 */
public final class RebalanceOptions {
    private static final int MAX_PARALLELISM = 32;
    private static final RebalanceOptions DEFAULT = new RebalanceOptions(List.of(), false, 4, (step, left) -> {});

    private final List<String> drained;
    private final boolean isDryRun;
    private final int parallelism;
    private final ObjIntConsumer<RebalanceReport.Step> progress;

    private RebalanceOptions(
            List<String> drained, boolean isDryRun, int parallelism, ObjIntConsumer<RebalanceReport.Step> progress) {
        this.drained = drained;
        this.isDryRun = isDryRun;
        this.parallelism = parallelism;
        this.progress = progress;
    }

    /** Returns the default options. */
    public static RebalanceOptions defaults() {
        return DEFAULT;
    }

    /**
     * Adds a host to be emptied.
     *
     * @param host its address as {@code host:port}. For a dead host, spell it as {@link Groups#list} does
     */
    public RebalanceOptions drain(String host) {
        String address = Address.parse(Objects.requireNonNull(host, "host")).toString();
        List<String> all = Stream.concat(drained.stream(), Stream.of(address)).toList();
        return new RebalanceOptions(all, isDryRun, parallelism, progress);
    }

    /** Only computes the steps. A real run may transfer other leaderships, because it plans those after the moves. */
    public RebalanceOptions dryRun() {
        return new RebalanceOptions(drained, true, parallelism, progress);
    }

    /** Sets how many groups change at a time: 1 to 32, default 4. */
    public RebalanceOptions parallelism(int groups) {
        if (groups < 1 || groups > MAX_PARALLELISM) {
            throw new IllegalArgumentException(
                    "The parallelism must be 1 to " + MAX_PARALLELISM + " groups, but was " + groups + ".");
        }
        return new RebalanceOptions(drained, isDryRun, groups, progress);
    }

    /**
     * Sets a listener that the calling thread runs after each completed step. It also receives how many steps are left,
     * not counting leadership transfers until the moves are done. If it throws, the operation is cancelled, and the call
     * ends with that exception.
     */
    public RebalanceOptions onProgress(ObjIntConsumer<RebalanceReport.Step> listener) {
        return new RebalanceOptions(drained, isDryRun, parallelism, Objects.requireNonNull(listener, "listener"));
    }

    public List<String> drained() {
        return drained;
    }

    public boolean isDryRun() {
        return isDryRun;
    }

    public int parallelism() {
        return parallelism;
    }

    public ObjIntConsumer<RebalanceReport.Step> progress() {
        return progress;
    }

    @Override
    public String toString() {
        return "RebalanceOptions[drained=" + drained + ", dryRun=" + isDryRun + ", parallelism=" + parallelism + "]";
    }
}
