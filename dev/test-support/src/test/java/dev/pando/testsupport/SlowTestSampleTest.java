package dev.pando.testsupport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

final class SlowTestSampleTest {
    private static final int PARTS = 4;

    @Test
    void thePartsTogetherRunEachSlowClassOnceAndWhole() {
        assertThat(testsByPart(SlowClass.class))
                .containsExactlyInAnyOrder(List.of("inner()", "outer()"), List.of(), List.of(), List.of());
    }

    @Test
    void quickTestsRunInEveryPart() {
        List<String> quick = List.of("quick()");

        assertThat(testsByPart(MixedClass.class))
                .containsExactlyInAnyOrder(List.of("browser()", "quick()", "slow()"), quick, quick, quick);
    }

    @Test
    void architectureTestsRunInEveryPart() {
        assertThat(parts()).allMatch(part -> part.includes("dev.pando.ArchitectureTest"));
    }

    @Test
    void listedClassesRunInsteadOfThePart() {
        SlowTestSample sample = new SlowTestSample("1/1", "dev.pando.OtherTest," + SlowClass.class.getName());

        assertThat(discover(SlowClass.class, sample)).containsExactly("inner()", "outer()");
        assertThat(discover(MixedClass.class, sample)).containsExactly("quick()");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0/4", "5/4", "1/0", "2", ""})
    void aPartThatDoesNotExistIsRejected(String part) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new SlowTestSample(part, ""))
                .withMessage("pando.slowPart must be K/N, with K from 1 to N, but is " + part + ".");
    }

    private static List<List<String>> testsByPart(Class<?> type) {
        return parts().map(part -> discover(type, part)).toList();
    }

    private static Stream<SlowTestSample> parts() {
        return IntStream.rangeClosed(1, PARTS).mapToObj(part -> new SlowTestSample(part + "/" + PARTS, ""));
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

        @Test
        @Tag("browser")
        void browser() {}
    }
}
