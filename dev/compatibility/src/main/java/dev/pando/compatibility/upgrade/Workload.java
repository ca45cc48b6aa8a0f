package dev.pando.compatibility.upgrade;

import dev.pando.compatibility.harness.Http;
import dev.pando.compatibility.harness.RunningMember;
import java.io.IOException;
import java.util.List;

/** What a cluster stores while it is upgraded, and how that is read back. Writes are lines of "index payload". */
public interface Workload {
    /** The first argument of the load program. */
    String target();

    /** Options that every member needs for this workload. */
    List<String> memberOptions();

    /** Blocks until the member itself has applied the acknowledged write. */
    void awaitWrite(Http member, String write) throws IOException, InterruptedException;

    /** Whether the member has yet to store something that the next build should be tested on. */
    boolean needsMoreWrites(Http member) throws IOException, InterruptedException;

    /** Reads all writes from the own state of the client's member, in order. The load has stopped. */
    List<String> read(Client client) throws IOException, InterruptedException;

    /** The state machines that the catalog must list, as lines of "name kind state". */
    List<String> catalog();

    /**
     * Writes once more and reads the result, with the client of a build. The load has stopped.
     *
     * @param acknowledged all earlier writes
     * @return the new write
     */
    String writeAndRead(Client client, List<String> acknowledged) throws IOException, InterruptedException;

    /** Uses the release's own features that raise the protocol level, before any member is upgraded. */
    default void prepare(RunningMember leader) throws IOException, InterruptedException {}

    /** Checks an upgraded leader while its followers run the release. */
    default void checkMixed(RunningMember leader) throws IOException, InterruptedException {}

    /** Checks how the upgraded cluster appears to a client of the release. */
    default void checkUpgraded(Client ofRelease) throws IOException, InterruptedException {}
}
