package dev.pando.compatibility.programs;

import dev.pando.Member;
import dev.pando.RaftOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Checks that one build (the reader) continues the {@link TicketService}s of another (the writer). The reader retries
 * every command and expires the remaining deadlines. It must get the writer's outcomes, and the state that they imply.
 */
final class TransactionsSample implements RecipeSample {
    private static final int LAST_MIGRATION = 2;

    private final List<String> outcomes = new ArrayList<>();

    @Override
    public RaftOptions register(RaftOptions options) {
        return TicketService.registerAll(options, LAST_MIGRATION);
    }

    @Override
    public void write(Member member, int round) {
        TicketCaller caller = new TicketCaller(service -> service.of(member));
        caller.awaitMigration(LAST_MIGRATION);
        outcomes.addAll(caller.submit(round));
    }

    @Override
    public List<String> acknowledged() {
        return Stream.concat(TicketOutcomes.stateAfter(outcomes).stream(), outcomes.stream())
                .toList();
    }

    @Override
    public List<String> read(Member member) {
        member.awaitReady(StoredData.TIMEOUT);
        TicketCaller caller = new TicketCaller(service -> service.of(member));
        List<String> repeated = new ArrayList<>();
        for (int round = 0; round <= RecipeData.LAST_ROUND; round++) {
            repeated.addAll(caller.submit(round));
        }
        return Stream.concat(caller.dump().stream(), repeated.stream()).toList();
    }
}
