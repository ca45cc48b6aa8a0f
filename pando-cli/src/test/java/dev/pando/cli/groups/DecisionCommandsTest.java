package dev.pando.cli.groups;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Trouble;
import dev.pando.Trouble.Action;
import dev.pando.Trouble.Kind;
import dev.pando.core.membership.ClusterId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class DecisionCommandsTest {
    private static final ClusterId CLUSTER = new ClusterId(1, 2);

    private static Trouble trouble(Kind kind, String group, Action action) {
        Trouble.Remedy remedy = new Trouble.Remedy(action, "", group, Optional.of(CLUSTER), "", List.of(), "");
        return new Trouble(kind, group, Optional.of(CLUSTER), "", "", List.of(remedy));
    }

    @Test
    void giveUpOldNamesTheCommandThatOverrulesARejectedRecovery() {
        List<Trouble> troubles = List.of(
                trouble(Kind.ORPHAN, "rejected", Action.DELETE),
                trouble(Kind.ORPHAN, "replaced", Action.ADOPT),
                trouble(Kind.GROUP_LOST, "lost", Action.DELETE));

        assertThat(DecisionCommands.GiveUpOld.rejectedRecoveries(troubles, "--via x:1"))
                .singleElement()
                .asString()
                .startsWith("the old cluster of group rejected keeps serving")
                .endsWith("`pando groups adopt rejected --cluster " + CLUSTER + " --yes --via x:1`");
    }
}
