package dev.pando.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

final class GroupPatternConverterTest {
    private static List<String> matching(String pattern) {
        return Stream.of("a", "a.b", "a-b", "ba", "A")
                .filter(new GroupPatternConverter().convert(pattern).asMatchPredicate())
                .toList();
    }

    @Test
    void onlyAStarIsSpecial() {
        assertThat(matching("a")).containsExactly("a");
        assertThat(matching("a.b")).containsExactly("a.b");
        assertThat(matching("a*")).containsExactly("a", "a.b", "a-b");
        assertThat(matching("**a")).containsExactly("a", "ba");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a|b", "a?", "[ab]", "a b"})
    void patternThatCannotMatchAGroupNameIsRejected(String pattern) {
        assertThatThrownBy(() -> matching(pattern))
                .isInstanceOf(TypeConversionException.class)
                .hasMessageContaining("as in 'orders-*'");
    }
}
