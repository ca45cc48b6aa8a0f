package dev.pando.testsupport;

import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * Runs a part of the tests that {@code mvn verify} leaves out, which are tagged {@code slow} or {@code browser}. JUnit
 * finds this filter on the class path.
 *
 * <p>The system property {@code pando.slowPart}, such as {@code 2/4}, chooses the part. A class's name decides its part,
 * so new classes move no others. Architecture tests are static checks, and belong to every part.
 */
public final class SlowTestSample implements PostDiscoveryFilter {
    private static final Set<TestTag> SAMPLED_TAGS = Set.of(TestTag.create("slow"), TestTag.create("browser"));
    private static final Pattern PART = Pattern.compile("([1-9]\\d{0,3})/([1-9]\\d{0,3})");

    /** From 1 to {@link #parts}. */
    private final int part;

    private final int parts;

    public SlowTestSample() {
        this(System.getProperty("pando.slowPart", "1/1"));
    }

    SlowTestSample(String text) {
        Matcher numbers = PART.matcher(text);
        if (!numbers.matches()) {
            throw invalid(text);
        }
        part = Integer.parseInt(numbers.group(1));
        parts = Integer.parseInt(numbers.group(2));
        if (part > parts) {
            throw invalid(text);
        }
    }

    private static IllegalArgumentException invalid(String text) {
        return new IllegalArgumentException("pando.slowPart must be K/N, with K from 1 to N, but is " + text + ".");
    }

    @Override
    public FilterResult apply(TestDescriptor test) {
        if (Collections.disjoint(test.getTags(), SAMPLED_TAGS)) {
            return FilterResult.included("The test is not slow.");
        }
        return FilterResult.includedIf(topLevelClassOf(test).map(this::includes).orElse(true));
    }

    boolean includes(String className) {
        if (className.endsWith("ArchitectureTest")) {
            return true;
        }
        return Math.floorMod(className.hashCode(), parts) == part - 1;
    }

    private static Optional<String> topLevelClassOf(TestDescriptor test) {
        Optional<String> enclosing = test.getParent().flatMap(SlowTestSample::topLevelClassOf);
        if (enclosing.isEmpty() && test.getSource().orElse(null) instanceof ClassSource type) {
            return Optional.of(type.getClassName());
        }
        return enclosing;
    }
}
