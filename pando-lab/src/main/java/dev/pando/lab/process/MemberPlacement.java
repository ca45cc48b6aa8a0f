package dev.pando.lab.process;

import java.util.List;

/**
 * Where and how a member process runs.
 *
 * @param listen the listen address; with port 0 the member picks a free port and keeps it across restarts
 * @param program the command that starts the process
 * @param options options specific to this member, such as {@code --advertise}
 */
public record MemberPlacement(String listen, ProgramCommand program, List<String> options) {
    private static final String LOOPBACK = "127.0.0.1";
    private static final String ANY_PORT = ":0";

    public MemberPlacement {
        options = List.copyOf(options);
    }

    /** A placement on a free loopback port. */
    public static MemberPlacement onLoopback(ProgramCommand program) {
        return new MemberPlacement(LOOPBACK + ANY_PORT, program, List.of());
    }

    /** Returns a copy with another listen address. */
    public MemberPlacement at(String address) {
        return new MemberPlacement(address, program, options);
    }

    boolean isOnLoopback() {
        return listen.startsWith(LOOPBACK);
    }

    int port() {
        return Integer.parseInt(listen.substring(listen.lastIndexOf(':') + 1));
    }

    boolean takesAnyPort() {
        return listen.endsWith(ANY_PORT);
    }
}
