package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.internal.format.OperatorEntries;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The options reject state machines that a configuration could not list. */
class LargeCatalogTest {
    private static RaftOptions register(RaftOptions options, MachineType<Long, Long> type) {
        return options.machine(type, () -> {
            throw new AssertionError("No member is started.");
        });
    }

    @Test
    @Tag("slow")
    void theStateMachineThatExceedsTheSizeLimitIsRejected() {
        Set<Integer> ids = new HashSet<>(Set.of(OperatorEntries.MACHINE));
        assertThatThrownBy(() -> {
                    RaftOptions options = Raft.options();
                    for (int i = 0; i < 2_000; i++) {
                        String name = String.format(Locale.ROOT, "%04d", i) + "€".repeat(96);
                        MachineType<Long, Long> type = new MachineType<>(name, Codec.longs(), Codec.longs());
                        options = ids.add(type.id()) ? register(options, type) : options;
                    }
                })
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("The catalog would list 1766 state machines in 524502 bytes, but the limits are 4096 state"
                        + " machines and 524288 bytes. Use fewer state machines or shorter names.");
        assertThat(ids).hasSize(1 + 1_766);
    }
}
