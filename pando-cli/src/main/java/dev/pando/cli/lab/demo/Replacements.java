package dev.pando.cli.lab.demo;

import dev.pando.cli.lab.process.MemberProcess;
import java.io.IOException;
import java.util.List;

/**
 * The replace scenario: each round kills a member, deletes its data and replaces it. The victim is the leader for two
 * rounds, then a follower for two. The replacement alternates between the same address and a new one.
 */
final class Replacements implements Rounds {
    private final ScenarioDriver operator;

    Replacements(ScenarioDriver operator) {
        this.operator = operator;
    }

    @Override
    public void run(int number) throws IOException, InterruptedException {
        boolean isLeader = (number - 1) / 2 % 2 == 0;
        boolean sameAddress = number % 2 == 1;
        MemberProcess leader = operator.cluster().leader().member();
        List<MemberProcess> members = operator.cluster().members();
        MemberProcess follower = members.get(0) == leader ? members.get(1) : members.get(0);
        MemberProcess lost = isLeader ? leader : follower;

        operator.kill(lost);
        lost.deleteData();
        operator.narrator().say("killed the %s, %s, and deleted its data", isLeader ? "leader" : "follower", lost);
        operator.awaitService();
        MemberProcess replacement = operator.replace(lost, sameAddress);
        operator.awaitAllVoters();
        operator.narrator()
                .say(
                        "%s replaced it in %,d ms, including process startup",
                        replacement, replacement.startTook().toMillis());
        operator.compareLogs();
        operator.awaitSenders();
    }
}
