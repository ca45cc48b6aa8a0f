package dev.pando.cli.lab.process;

import java.io.IOException;
import java.nio.file.Path;

/** Gives each member its place. */
public interface PlacementStrategy {

    /** @param number of the member, from 1; each is asked for once */
    MemberPlacement site(int number) throws IOException;

    /**
     * Where its data goes.
     *
     * @param home its folder, which has what it prints
     */
    default Path data(int number, Path home) throws IOException {
        return home.resolve("data");
    }

    /** All on loopback, at free ports. */
    static PlacementStrategy onLoopback(ProgramCommand program) {
        return number -> MemberPlacement.onLoopback(program);
    }
}
