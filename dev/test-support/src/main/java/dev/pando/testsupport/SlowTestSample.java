package dev.pando.testsupport;

import java.util.Optional;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * Runs a part of the tests that are tagged {@code slow}. JUnit finds this filter on the class path.
 *
 * <p>The system property {@code pando.slowParts} divides the test classes into that many parts, and {@code
 * pando.sampleOffset} chooses one, so that successive offsets run every class. A class's name decides its part, so new
 * classes move no others. Architecture tests are static checks, and belong to every part.
 */
public final class SlowTestSample implements PostDiscoveryFilter {
    private static final TestTag SLOW = TestTag.create("slow");

    private final int parts;
    private final int offset;

    public SlowTestSample() {
        this(Integer.getInteger("pando.slowParts", 1), Sweep.OFFSET);
    }

    SlowTestSample(int parts, int offset) {
        if (parts < 1) {
            throw new IllegalArgumentException("pando.slowParts must be at least 1, but is " + parts + ".");
        }
        this.parts = parts;
        this.offset = offset;
    }

    @Override
    public FilterResult apply(TestDescriptor test) {
        if (!test.getTags().contains(SLOW)) {
            return FilterResult.included("The test is not slow.");
        }
        return FilterResult.includedIf(topLevelClassOf(test).map(this::includes).orElse(true));
    }

    boolean includes(String className) {
        if (className.endsWith("ArchitectureTest")) {
            return true;
        }
        return Math.floorMod(className.hashCode(), parts) == Math.floorMod(offset, parts);
    }

    private static Optional<String> topLevelClassOf(TestDescriptor test) {
        Optional<String> enclosing = test.getParent().flatMap(SlowTestSample::topLevelClassOf);
        if (enclosing.isEmpty() && test.getSource().orElse(null) instanceof ClassSource type) {
            return Optional.of(type.getClassName());
        }
        return enclosing;
    }
}
