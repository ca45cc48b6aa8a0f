package dev.pando.testkit;

import dev.pando.InterruptedOperationException;
import dev.pando.Member;
import dev.pando.NoLeaderException;
import dev.pando.Status;
import dev.pando.Term;
import dev.pando.internal.argument.Timeouts;
import dev.pando.internal.call.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Waits for the leader of a {@link TestCluster}. Whenever a member reports that it leads, it is asked for a read
 * barrier, which only a leader with a quorum and a committed entry of its term can provide (§6.4).
 */
final class TestClusterLeader {
    private TestClusterLeader() {}

    static Member await(List<Member> members, Duration timeout) {
        long timeoutMs = Timeouts.toMillis(timeout);
        CompletableFuture<Member> leader = new CompletableFuture<>();
        List<Member.Subscription> subscriptions = new ArrayList<>();
        try {
            for (Member member : members) {
                if (!member.closed().isDone() && !member.self().isWitness()) {
                    subscriptions.add(member.onTerm(term -> confirm(member, term, leader)));
                }
            }
            return Futures.await(
                    leader,
                    timeoutMs,
                    () -> timedOut(members, timeoutMs),
                    e -> new InterruptedOperationException(
                            "The thread was interrupted while waiting for a leader. Retrying is safe.", e));
        } finally {
            leader.cancel(false);
            subscriptions.forEach(Member.Subscription::close);
        }
    }

    /** Runs on the member's notification thread. */
    private static void confirm(Member member, Term term, CompletableFuture<Member> leader) {
        if (term.leader().filter(peer -> peer.id().equals(member.self().id())).isEmpty()) {
            return;
        }
        CompletableFuture<Long> barrier = member.sync().barrierAsync();
        barrier.thenRun(() -> {
            if (member.term().number() <= term.number()) { // otherwise its successor may have provided the barrier
                leader.complete(member);
            }
        });
        leader.whenComplete((found, failure) -> barrier.cancel(false));
    }

    private static NoLeaderException timedOut(List<Member> members, long timeoutMs) {
        return new NoLeaderException("The test cluster had no leader that could commit within " + timeoutMs
                + " ms. A majority of the voters must be running and connected: call restart() or heal()."
                + members.stream()
                        .map(member -> "\n  " + member.self().address() + ": " + describe(member))
                        .collect(Collectors.joining()));
    }

    private static String describe(Member member) {
        if (member.closed().isDone()) {
            return member.closed()
                    .handle((done, failure) -> failure == null ? "stopped" : "stopped by " + failure)
                    .join();
        }
        Status status = member.status();
        String leader =
                member.term().leader().map(peer -> "leader " + peer.address()).orElse("no leader");
        return ("term " + status.term() + ", " + leader + ". " + status.obstacle()).strip();
    }
}
