package dev.pando.cli.lab.chaos;

import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.RaftOptions;
import java.util.List;

/** What clients do during a run, and how what they were answered is judged. For the run's thread; each client runs on another. */
interface Workload {
    /** Which one a run has: a log belongs either to machines or to those who append to it. */
    enum Kind {
        MAP,
        LOG
    }

    /** What clients do, for people. */
    String label();

    /** These options, with what a member needs to take part. */
    RaftOptions register(RaftOptions options);

    /** The client of number 0, whose member is its own: makes a call or two each time that it is run. */
    Runnable client(Member replica);

    /** The same for a client that is no member; its number is 1 or more. */
    Runnable client(int number, PandoClient connection);

    /**
     * Reads all that one member has, when clients have ended and nothing is in its way any more.
     *
     * @param number of a client that has made no call yet
     */
    void readThrough(String member, int number, PandoClient connection) throws InterruptedException;

    /** What no correct cluster would have done, in one sentence each. */
    List<String> violations() throws InterruptedException;
}
