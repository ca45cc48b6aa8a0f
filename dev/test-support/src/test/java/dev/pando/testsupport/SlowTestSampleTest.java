package dev.pando.testsupport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

final class SlowTestSampleTest {
    private static final int PARTS = 4;

    @Test
    void successiveOffsetsRunEachSlowClassOnceAndWhole() {
        assertThat(testsByOffset(SlowClass.class))
                .containsExactlyInAnyOrder(List.of("inner()", "outer()"), List.of(), List.of(), List.of());
    }

    @Test
    void quickTestsRunAtEveryOffset() {
        List<String> quick = List.of("quick()");

        assertThat(testsByOffset(MixedClass.class))
                .containsExactlyInAnyOrder(List.of("quick()", "slow()"), quick, quick, quick);
    }

    @Test
    void architectureTestsRunAtEveryOffset() {
        assertThat(IntStream.range(0, PARTS))
                .allMatch(offset -> new SlowTestSample(PARTS, offset).includes("dev.pando.ArchitectureTest"));
    }

    @Test
    void fewerThanOnePartIsRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new SlowTestSample(0, 0))
                .withMessage("pando.slowParts must be at least 1, but is 0.");
    }

    private static List<List<String>> testsByOffset(Class<?> type) {
        return IntStream.range(1_000, 1_000 + PARTS)
                .mapToObj(offset -> discover(type, new SlowTestSample(PARTS, offset)))
                .toList();
    }

    private static List<String> discover(Class<?> type, SlowTestSample sample) {
        LauncherConfig withoutThisBuildsSample = LauncherConfig.builder()
                .enablePostDiscoveryFilterAutoRegistration(false)
                .build();
        LauncherDiscoveryRequest request = LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClass(type))
                .filters(sample)
                .build();
        TestPlan plan = LauncherFactory.create(withoutThisBuildsSample).discover(request);
        return plan.getRoots().stream()
                .flatMap(root -> plan.getDescendants(root).stream())
                .filter(TestIdentifier::isTest)
                .map(TestIdentifier::getDisplayName)
                .sorted()
                .toList();
    }

    /** Only discovered, never run. */
    @Tag("slow")
    static final class SlowClass {
        @Test
        void outer() {}

        @Nested
        final class Inner {
            @Test
            void inner() {}
        }
    }

    /** Only discovered, never run. */
    static final class MixedClass {
        @Test
        void quick() {}

        @Test
        @Tag("slow")
        void slow() {}
    }
}
