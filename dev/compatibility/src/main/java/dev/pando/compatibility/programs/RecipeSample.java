package dev.pando.compatibility.programs;

import dev.pando.Member;
import dev.pando.RaftOptions;
import java.io.IOException;
import java.util.List;

/** Sample state for one recipe or other state machine. A writing process and a reading process each use their own instance. */
interface RecipeSample {
    /** For leases and times to live: nothing expires while the gate runs. */
    long HOUR_MS = 3_600_000;

    RaftOptions register(RaftOptions options);

    /** Submits each kind of command that the recipe has, and records what was acknowledged. Rounds count from 0. */
    void write(Member member, int round) throws IOException, InterruptedException;

    /** The state that the acknowledged commands must have left, one item a line. */
    List<String> acknowledged();

    /** The member's state, in the form of {@link #acknowledged}. May change the state. */
    List<String> read(Member member) throws IOException, InterruptedException;
}
