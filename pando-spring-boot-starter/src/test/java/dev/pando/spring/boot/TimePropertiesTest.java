package dev.pando.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Spring would read a bare number as milliseconds, so every property of type {@link Duration} demands a unit. */
@Tag("real-clock")
@Tag("extended")
final class TimePropertiesTest {
    static Stream<String> durationProperties() {
        return Stream.of(PandoProperties.class, LockProperties.class, HttpProperties.class)
                .flatMap(TimePropertiesTest::durationPropertiesOf);
    }

    private static Stream<String> durationPropertiesOf(Class<?> type) {
        String prefix = type.getAnnotation(ConfigurationProperties.class).value();
        return Arrays.stream(type.getRecordComponents())
                .filter(component -> component.getType() == Duration.class)
                .map(component -> prefix + "." + kebabCase(component.getName()));
    }

    private static String kebabCase(String camelCase) {
        return camelCase.replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT);
    }

    @ParameterizedTest
    @MethodSource("durationProperties")
    void timeWithoutAUnitIsRejectedWithItsName(String name, @TempDir Path dir) {
        String placeholderForABareNumber = "${UNSET_TIME:3600}"; // resolves to its default, 3600

        new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(PandoAutoConfiguration.class, PandoLockAutoConfiguration.class))
                .withPropertyValues("pando.listen=:0", "pando.found=true", "pando.locks=jobs", "pando.data-dir=" + dir)
                .withPropertyValues(name + "=" + placeholderForABareNumber)
                .run(context -> assertThat(context.getStartupFailure())
                        .rootCause()
                        .hasMessageContainingAll(name, "needs a unit"));
    }
}
