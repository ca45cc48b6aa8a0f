package dev.pando.host.runtime;

import dev.pando.runtime.local.ReplicaView;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Selects a few replicas at a time, round robin, so that a turn costs the same on any host. Runs on the watchdog. */
final class ReplicaRotation {
    private static final int MAX_SELECTED = 16;
    private static final int MAX_VISITED = 256;

    private final Function<String, Stream<ReplicaView>> viewsAfter;
    private final Predicate<ReplicaView> isWanted;

    /** The last group that was visited; empty at the start of a round. */
    private String last = "";

    ReplicaRotation(Function<String, Stream<ReplicaView>> viewsAfter, Predicate<ReplicaView> isWanted) {
        this.viewsAfter = viewsAfter;
        this.isWanted = isWanted;
    }

    /** Returns the names of the next groups. */
    List<String> next() {
        List<String> selected = new ArrayList<>();
        Iterator<ReplicaView> views = viewsAfter.apply(last).iterator();
        for (int visited = 0; visited < MAX_VISITED && selected.size() < MAX_SELECTED && views.hasNext(); visited++) {
            ReplicaView view = views.next();
            last = view.group();
            if (isWanted.test(view)) {
                selected.add(last);
            }
        }
        if (!views.hasNext()) {
            last = "";
        }
        return selected;
    }
}
