package dev.pando.cli.groups;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Trouble;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Checks that {@code pando groups list} stays short when thousands of groups have a problem. */
final class TroubleReportTest {
    @Test
    void tenThousandTroublesOfEachKindTakeAFewLines() {
        List<Trouble> troubles = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            String group = "g" + i;
            // The first kind has one remedy for all groups, which share an entry. The second has one for each group.
            troubles.add(trouble(Trouble.Kind.GROUP_DOWN, group, Trouble.Action.START_HOST, ""));
            troubles.add(trouble(Trouble.Kind.REPLICA_FAILED, group, Trouble.Action.RESUME, group));
        }

        assertThat(TroubleReport.lines(troubles, /* maxPerKind= */ 1))
                .containsExactly(
                        "[group-down] g0, g1, g2, g3, g4, g5, g6, g7, g8, g9 and 9990 more: Why.",
                        "  - if so: start host a:1",
                        "[replica-failed] g0: Why.",
                        "  - if so: pando groups resume g0 a:1",
                        "[replica-failed] 9999 more; `pando groups list --trouble` shows all");
    }

    private static Trouble trouble(Trouble.Kind kind, String group, Trouble.Action action, String groupOfRemedy) {
        Trouble.Remedy remedy =
                new Trouble.Remedy(action, "if so", groupOfRemedy, Optional.empty(), "a:1", List.of(), "");
        return new Trouble(kind, group, Optional.empty(), "", "Why.", List.of(remedy));
    }
}
