package dev.pando.spring.boot;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Reads the application's Prometheus registry. Uses reflection, because Micrometer 1.13 moved the registry's class. */
final class PrometheusScrape {
    private static final List<String> REGISTRY_CLASSES = List.of(
            "io.micrometer.prometheusmetrics.PrometheusMeterRegistry",
            "io.micrometer.prometheus.PrometheusMeterRegistry");

    private PrometheusScrape() {}

    /** Returns a source of the metrics in Prometheus text format, or empty if the application has no such registry. */
    static Optional<Supplier<String>> find(ApplicationContext context) {
        for (String className : REGISTRY_CLASSES) {
            Object registry = findBean(context, className);
            if (registry != null) {
                Method scrape = Objects.requireNonNull(ReflectionUtils.findMethod(registry.getClass(), "scrape"));
                return Optional.of(() -> String.valueOf(ReflectionUtils.invokeMethod(scrape, registry)));
            }
        }
        return Optional.empty();
    }

    private static @Nullable Object findBean(ApplicationContext context, String className) {
        ClassLoader loader = context.getClassLoader();
        if (!ClassUtils.isPresent(className, loader)) {
            return null;
        }
        Class<?> type = ClassUtils.resolveClassName(className, loader);
        return context.getBeanProvider(type).getIfUnique();
    }
}
