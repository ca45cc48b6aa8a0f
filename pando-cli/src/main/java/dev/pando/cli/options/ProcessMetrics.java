package dev.pando.cli.options;

import dev.pando.Host;
import dev.pando.Member;
import dev.pando.micrometer.PandoHostMetrics;
import dev.pando.micrometer.PandoMetrics;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmInfoMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The metrics that the CLI serves at {@code /metrics}: those of the member or host, the JVM and the process. The first
 * scrape creates the registry, because Micrometer and JMX are slow to load. Thread-safe.
 */
final class ProcessMetrics implements Supplier<String> {
    private final CompletableFuture<Void> stopped;
    private final Supplier<MeterBinder> meters;
    private @Nullable PrometheusMeterRegistry registry;

    private ProcessMetrics(CompletableFuture<Void> stopped, Supplier<MeterBinder> meters) {
        this.stopped = stopped;
        this.meters = meters;
    }

    static ProcessMetrics of(Member member) {
        return new ProcessMetrics(member.closed(), () -> new PandoMetrics(member));
    }

    /** @param groups match the names of the groups that get meters of their own */
    static ProcessMetrics of(Host host, List<Pattern> groups) {
        return new ProcessMetrics(
                host.closed(),
                () -> new PandoHostMetrics(host)
                        .perGroup(name -> groups.stream()
                                .anyMatch(each -> each.matcher(name).matches())));
    }

    @Override
    public String get() {
        return registry().scrape();
    }

    private synchronized PrometheusMeterRegistry registry() {
        if (registry == null) {
            registry = until(stopped);
            meters.get().bindTo(registry);
        }
        return registry;
    }

    private static PrometheusMeterRegistry until(CompletableFuture<Void> stopped) {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        new JvmInfoMetrics().bindTo(registry);
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        JvmGcMetrics collections = new JvmGcMetrics();
        collections.bindTo(registry);
        var unused = stopped.whenComplete((result, failure) -> {
            collections.close(); // removes its listeners from the JVM
            registry.close();
        });
        return registry;
    }
}
