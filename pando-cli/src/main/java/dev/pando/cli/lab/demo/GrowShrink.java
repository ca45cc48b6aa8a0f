package dev.pando.cli.lab.demo;

import dev.pando.cli.lab.process.MemberProcess;
import java.io.IOException;
import java.util.List;

/**
 * The grow-shrink scenario: several members join a one-member cluster at once, then the leader and a follower leave
 * alternately until one member remains.
 */
final class GrowShrink implements Rounds {
    private final ScenarioDriver operator;
    private final int most;

    /** @param most the maximum cluster size */
    GrowShrink(ScenarioDriver operator, int most) {
        this.operator = operator;
        this.most = most;
    }

    @Override
    public void run(int number) throws IOException, InterruptedException {
        operator.join(most - 1);
        operator.awaitAllVoters();
        operator.compareLogs();
        boolean isLeadersTurn = true;
        while (operator.cluster().members().size() > 1) {
            operator.leave(isLeadersTurn ? leader() : follower());
            isLeadersTurn = !isLeadersTurn;
        }
        operator.awaitSenders();
    }

    private MemberProcess leader() throws InterruptedException {
        return operator.cluster().leader().member();
    }

    private MemberProcess follower() throws InterruptedException {
        MemberProcess leader = leader();
        List<MemberProcess> members = operator.cluster().members();
        return members.get(0) == leader ? members.get(1) : members.get(0);
    }
}
