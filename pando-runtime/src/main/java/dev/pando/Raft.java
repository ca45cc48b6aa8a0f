package dev.pando;

import java.util.List;

/**
 * The entry point: starts the first member of a cluster, joins further members, and resumes closed ones. These methods
 * use the default options. To change them, start from {@link #options()}, which offers the same three methods,
 * and {@link RaftOptions#run} for a cluster whose hosts are known in advance.
 *
 * @apiNote Application API.
 */
public final class Raft {
    private Raft() {}

    /** Returns the default options, from which to configure and then start, join or resume a member. */
    public static RaftOptions options() {
        return RaftOptions.DEFAULT;
    }

    /** Calls {@link RaftOptions#start} with the default options. */
    public static Member start(String listen) {
        return options().start(listen);
    }

    /** Calls {@link RaftOptions#join} with the default options. */
    public static Member join(String listen, List<String> via) {
        return options().join(listen, via);
    }

    /** Calls {@link RaftOptions#join} with the default options. */
    public static Member join(String listen, String... via) {
        return options().join(listen, via);
    }

    /** Calls {@link RaftOptions#resume} with the default options. */
    public static Member resume(String listen) {
        return options().resume(listen);
    }
}
