package dev.pando.compatibility.programs;

import dev.pando.Member;
import dev.pando.RaftOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Stores what ends a halt: skipped commands and postponed deadlines. Each round begins with a command that can be
 * applied only while the last round's postponement holds, so the reader needs those of both the snapshot and the log.
 *
 * <p>The writer ends at a halt. The reader skips that command without force, which the member allows only if it has
 * read the writer's record of how far it has applied the log.
 */
final class HaltSample implements RecipeSample {
    private final List<String> notes = new ArrayList<>();

    @Override
    public RaftOptions register(RaftOptions options) {
        return FaultyNotes.register(options);
    }

    @Override
    public void write(Member member, int round) throws InterruptedException {
        String note = member.machine(FaultyNotes.TYPE).submit("round " + round);
        notes.add(note);

        long failedCommand = FaultyNotes.halt(member, FaultyNotes.FAIL);
        member.skip(failedCommand);
        FaultyNotes.awaitRunning(member);

        long failedDeadline = FaultyNotes.halt(member, FaultyNotes.ARM);
        notes.add(FaultyNotes.ARM);
        member.postponeDeadline(failedDeadline, Duration.ofMillis(HOUR_MS));
        FaultyNotes.awaitRunning(member);

        if (round == RecipeData.LAST_ROUND) {
            long lastHalt = FaultyNotes.halt(member, FaultyNotes.FAIL_LAST);
            notes.add(haltLine(lastHalt));
        }
    }

    @Override
    public List<String> acknowledged() {
        return notes;
    }

    @Override
    public List<String> read(Member member) throws InterruptedException {
        long lastHalt = FaultyNotes.awaitLastHalt(member);
        member.skip(lastHalt);
        FaultyNotes.awaitRunning(member);
        String stored = member.machine(FaultyNotes.TYPE).read("");
        return Stream.concat(stored.lines(), Stream.of(haltLine(lastHalt))).toList();
    }

    private static String haltLine(long index) {
        return "halted at " + index;
    }
}
