package dev.pando.cli.support;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@link Preloader} names classes in strings and ignores missing ones, so only this test notices a renamed class. */
final class PreloaderTest {
    @ParameterizedTest
    @EnumSource
    void everyListedClassExists(Preloader preloader) {
        assertThat(preloader.classNames)
                .allSatisfy(name -> Class.forName(name, false, getClass().getClassLoader()));
    }
}
