package dev.pando.compatibility.programs;

import dev.pando.Member;
import dev.pando.RaftOptions;
import java.util.ArrayList;
import java.util.List;

/**
 * Services on the heap, RocksDB and SQLite. The reader repeats every command with its request key. It must get the
 * writer's outcomes, and then find the state that the writer saw last.
 */
final class ServicesSample implements RecipeSample {
    private static final List<SampleService> SERVICES =
            List.of(MailService.SAMPLE, SeatService.SAMPLE, PageService.SAMPLE, RowService.SAMPLE);

    private final List<String> acknowledged = new ArrayList<>();

    @Override
    public RaftOptions register(RaftOptions options) {
        RaftOptions registered = options;
        for (SampleService service : SERVICES) {
            registered = service.handlers().register(registered);
        }
        return registered;
    }

    @Override
    public void write(Member member, int round) {
        RowService.awaitMigration(member);
        acknowledged.addAll(submit(member, round));
        if (round == RecipeData.LAST_ROUND) {
            acknowledged.addAll(dump(member));
        }
    }

    @Override
    public List<String> acknowledged() {
        return acknowledged;
    }

    @Override
    public List<String> read(Member member) {
        member.awaitReady(StoredData.TIMEOUT);
        return submitAndDump(member, RecipeData.LAST_ROUND);
    }

    /** Submits all rounds up to the given one, and returns their outcomes and then the state. */
    static List<String> submitAndDump(Member member, int lastRound) {
        List<String> lines = new ArrayList<>();
        for (int round = 0; round <= lastRound; round++) {
            lines.addAll(submit(member, round));
        }
        lines.addAll(dump(member));
        return lines;
    }

    private static List<String> submit(Member member, int round) {
        List<String> outcomes = new ArrayList<>();
        for (SampleService service : SERVICES) {
            outcomes.addAll(service.submit(member, round));
        }
        return outcomes;
    }

    private static List<String> dump(Member member) {
        return SERVICES.stream()
                .flatMap(service -> service.dump(member).stream())
                .toList();
    }
}
