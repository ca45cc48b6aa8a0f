package dev.pando.micrometer;

import dev.pando.Host;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Exposes a host's metrics to Micrometer: {@code new PandoHostMetrics(host).bindTo(registry)}. The number of {@link
 * Meter}s does not depend on the number of groups, and reading them wakes no idle group. {@code
 * docs/reference/metrics.md} lists them.
 *
 * <p>Every meter has the tag {@code address}, the host's. Values are up to a second old. The meters are removed from the
 * registry when the host stops. Immutable.
 *
 * @apiNote Application API.
 */
public final class PandoHostMetrics implements MeterBinder {
    private final Host host;
    private final Tags more;
    private final @Nullable Predicate<String> groups;

    /** Creates meters with the tag {@code address}. */
    public PandoHostMetrics(Host host) {
        this(host, Tags.empty());
    }

    /** @param more tags to add to every meter, including those of {@link #perGroup} */
    public PandoHostMetrics(Host host, Iterable<Tag> more) {
        this(Objects.requireNonNull(host, "host"), Tags.of(Objects.requireNonNull(more, "more")), null);
    }

    private PandoHostMetrics(Host host, Tags more, @Nullable Predicate<String> groups) {
        this.host = host;
        this.more = more;
        this.groups = groups;
    }

    /**
     * Returns a binder that also registers the meters of {@link PandoMetrics} for some groups: about 50 time series for
     * each. They appear shortly after a replica starts, and are removed when it stops.
     *
     * @param groups selects groups by name
     */
    public PandoHostMetrics perGroup(Predicate<String> groups) {
        return new PandoHostMetrics(host, more, Objects.requireNonNull(groups, "groups"));
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Objects.requireNonNull(registry, "registry");
        HostMeters meters = new HostMeters(
                registry, host, Tags.of("address", host.address()).and(more));
        meters.register();
        host.closed().whenComplete((done, cause) -> meters.remove());
        if (groups != null) {
            new GroupMeters(registry, groups, more).follow(host);
        }
    }
}
