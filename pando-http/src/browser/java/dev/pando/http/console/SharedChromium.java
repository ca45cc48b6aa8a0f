package dev.pando.http.console;

import java.util.Objects;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Passes one {@link Chromium} to all tests of a run, because starting a browser takes seconds. Each test finds it
 * without pages or errors. The tests use it from different threads, but one after another, which Playwright allows.
 */
final class SharedChromium implements ParameterResolver, AfterEachCallback {
    private static final ExtensionContext.Namespace NAMESPACE = ExtensionContext.Namespace.create(SharedChromium.class);

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Chromium.class;
    }

    @Override
    public Chromium resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return chromium(context);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        chromium(context).reset();
    }

    /** JUnit closes the browser at the end of the run. */
    private static Chromium chromium(ExtensionContext context) {
        ExtensionContext.Store store = context.getRoot().getStore(NAMESPACE);
        return Objects.requireNonNull(store.computeIfAbsent(Chromium.class, type -> new Chromium(), Chromium.class));
    }
}
