package dev.pando.lab.demo;

import java.io.IOException;

/** The steps that a demo scenario repeats, such as growing and shrinking the cluster. One repetition is a round. */
interface Rounds {

    /**
     * Runs one round, which ends with as many members as it started with.
     *
     * @param number the round number, from 1
     * @throws dev.pando.cli.support.CommandException if an expected event did not happen
     */
    void run(int number) throws IOException, InterruptedException;
}
