package dev.pando.testsupport;

import dev.pando.testsupport.selection.SlowPart;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * Runs a part of the tests that are tagged {@code slow} or {@code browser}. JUnit finds this filter on the class path.
 *
 * <p>The system property {@code pando.slowPart}, such as {@code 2/4}, chooses a {@link SlowPart}. If the property
 * {@code pando.slowClasses} lists classes, separated by commas, exactly those run instead. The script
 * {@code .ci/changed} lists the classes that check a change.
 */
public final class SlowTestSample implements PostDiscoveryFilter {
    private static final Set<TestTag> SAMPLED_TAGS = Set.of(TestTag.create("slow"), TestTag.create("browser"));

    private final SlowPart part;

    /** Empty if the part decides. */
    private final List<String> classes;

    public SlowTestSample() {
        this(System.getProperty("pando.slowPart", "1/1"), System.getProperty("pando.slowClasses", ""));
    }

    SlowTestSample(String part, String classes) {
        this.part = SlowPart.parse(part);
        this.classes = classes.isEmpty() ? List.of() : List.of(classes.split(",", -1));
    }

    @Override
    public FilterResult apply(TestDescriptor test) {
        if (Collections.disjoint(test.getTags(), SAMPLED_TAGS)) {
            return FilterResult.included("The test is not slow.");
        }
        return FilterResult.includedIf(topLevelClassOf(test).map(this::includes).orElse(true));
    }

    boolean includes(String className) {
        return classes.isEmpty() ? part.includes(className) : classes.contains(className);
    }

    private static Optional<String> topLevelClassOf(TestDescriptor test) {
        Optional<String> enclosing = test.getParent().flatMap(SlowTestSample::topLevelClassOf);
        if (enclosing.isEmpty() && test.getSource().orElse(null) instanceof ClassSource type) {
            return Optional.of(type.getClassName());
        }
        return enclosing;
    }
}
