package dev.pando.lab.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ProgramCommandTest {
    @ParameterizedTest
    @ValueSource(strings = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
    void membersGetTheSerialCollectorUnlessTheyInheritAnother(String variable) {
        assertThat(ProgramCommand.defaultFlags(Map.of(variable, "-Xss1m"))).contains("UseSerialGC");
        assertThat(ProgramCommand.defaultFlags(Map.of(variable, "-Xss1m -XX:+UseG1GC")))
                .doesNotContain("GC");
    }
}
