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

@Tag("real-clock")
@Tag("extended")
final class TimePropertiesTest {
    static Stream<String> times() {
        return Stream.of(PandoProperties.class, LockProperties.class, HttpProperties.class)
                .flatMap(type -> Arrays.stream(type.getRecordComponents())
                        .filter(component -> component.getType() == Duration.class)
                        .map(component -> type.getAnnotation(ConfigurationProperties.class)
                                        .value() + "."
                                + component
                                        .getName()
                                        .replaceAll("([A-Z])", "-$1")
                                        .toLowerCase(Locale.ROOT)));
    }

    @ParameterizedTest
    @MethodSource("times")
    void timeWithoutAUnitIsRejectedWithItsName(String name, @TempDir Path dir) {
        new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(PandoAutoConfiguration.class, PandoLockAutoConfiguration.class))
                .withPropertyValues("pando.listen=:0", "pando.found=true", "pando.locks=jobs", "pando.data-dir=" + dir)
                .withPropertyValues(name + "=${UNSET_TIME:3600}")
                .run(context -> assertThat(context.getStartupFailure())
                        .rootCause()
                        .hasMessageContainingAll(name, "needs a unit"));
    }
}
