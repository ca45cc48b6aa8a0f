package dev.pando.internal.format;

import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.feature.FeatureLevel;
import java.util.Set;
import java.util.stream.Stream;

/** Recognizes the kinds of services, and derives the protocol level that state machines need. Stateless. */
public final class MachineKinds {
    /**
     * The kind of a transactional service, whose log holds effects. It differs from the kind of other services, so that
     * a member which registers the service in the other mode cannot open the data.
     */
    public static final String TRANSACTIONAL = "transactional-service";

    private static final String SERVICE = "service";
    private static final Set<String> INDEX_RECIPES = Set.of("pando/map", "pando/lock", "pando/queue");

    private MachineKinds() {}

    /** Returns the protocol level to which state machines of these kinds raise a cluster, without any command. */
    public static int wantedLevel(Stream<String> kinds) {
        return kinds.anyMatch(MachineKinds::isTransactional) ? FeatureLevel.DATED_WRITES : ProtocolLevel.BASELINE;
    }

    public static boolean isService(String kind) {
        return kind.equals(SERVICE);
    }

    public static boolean isTransactional(String kind) {
        return kind.equals(TRANSACTIONAL);
    }

    /** Returns whether this is the kind of a recipe whose versions or fencing tokens are log indexes. */
    public static boolean issuesIndexes(String kind) {
        return INDEX_RECIPES.contains(kind);
    }

    /** Returns the kind to compare with a call's. Callers do not know a service's mode, so both modes match. */
    public static String forCalls(String kind) {
        return isTransactional(kind) ? SERVICE : kind;
    }
}
