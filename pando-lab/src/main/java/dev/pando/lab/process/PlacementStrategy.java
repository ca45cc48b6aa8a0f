package dev.pando.lab.process;

import java.io.IOException;
import java.nio.file.Path;

/** Decides where each member runs and stores its data. */
public interface PlacementStrategy {

    /** @param number the member's number, from 1; called once per member */
    MemberPlacement placement(int number) throws IOException;

    /**
     * Returns the member's data directory.
     *
     * @param home the directory that holds the member's output
     */
    default Path data(int number, Path home) throws IOException {
        return home.resolve("data");
    }

    /** Places all members on free loopback ports. */
    static PlacementStrategy onLoopback(ProgramCommand program) {
        return number -> MemberPlacement.onLoopback(program);
    }
}
