package dev.pando.runtime.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.runtime.env.NodeOptions;
import dev.pando.storage.FileDisk;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class OptionsConverterTest {
    /** Any two options of the same type differ in one of these, so that swapped arguments show. */
    static List<RaftOptions> options() {
        RaftOptions base = Raft.options().disk(new FileDisk()); // the default is a new instance at each call
        return List.of(
                base.dataDir(Path.of("data")).priority(7).snapshotBytesPerSecond(3 << 20),
                base.removeSilentAfter(Duration.ofHours(1)).segmentBytes(64 << 10),
                base.leaveOnClose(),
                base.insecure(),
                base.allowNoPolicy(),
                base.rehearseFailover(),
                base.readReplica(),
                base.witness(),
                base.acceptMixedLog());
    }

    @ParameterizedTest
    @MethodSource("options")
    void eachComponentHasTheValueOfTheGetterOfTheSameName(RaftOptions options) throws ReflectiveOperationException {
        NodeOptions converted = OptionsConverter.toNodeOptions(options);

        for (RecordComponent component : NodeOptions.class.getRecordComponents()) {
            Object expected = RaftOptions.class.getMethod(component.getName()).invoke(options);
            assertThat(component.getAccessor().invoke(converted))
                    .as(component.getName())
                    .isEqualTo(expected);
        }
    }
}
