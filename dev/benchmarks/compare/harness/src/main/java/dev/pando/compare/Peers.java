package dev.pando.compare;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The libraries that have adapters, by their {@code --peer} name. */
final class Peers {
    static final String PANDO = "pando";
    static final String RATIS = "ratis";
    static final String JRAFT = "jraft";
    static final String JGROUPS = "jgroups";

    private static final Map<String, String> CLASSES = classes();

    private Peers() {}

    private static Map<String, String> classes() {
        Map<String, String> classes = new LinkedHashMap<>();
        classes.put(PANDO, "dev.pando.compare.pando.PandoPeer");
        classes.put(RATIS, "dev.pando.compare.ratis.RatisPeer");
        classes.put(JRAFT, "dev.pando.compare.jraft.JRaftPeer");
        classes.put("aeron", "dev.pando.compare.aeron.AeronPeer");
        classes.put("microraft", "dev.pando.compare.microraft.MicroRaftPeer");
        classes.put(JGROUPS, "dev.pando.compare.jgroups.JGroupsPeer");
        return classes;
    }

    static List<String> names() {
        return List.copyOf(CLASSES.keySet());
    }

    /** Returns a library's name as the documentation spells it. */
    static String displayName(String name) {
        return switch (name) {
            case PANDO -> "Pando";
            case RATIS -> "Ratis";
            case JRAFT -> "SOFAJRaft";
            case "aeron" -> "Aeron Cluster";
            case "microraft" -> "MicroRaft";
            case JGROUPS -> "jgroups-raft";
            default -> name;
        };
    }

    /** Returns an adapter's module. An unknown name is a class on the user's class path. */
    static String folder(String name) {
        return CLASSES.containsKey(name) ? name : "harness";
    }

    /** @param name one of {@link #names}, or a class on the class path */
    static Peer create(String name) throws ReflectiveOperationException {
        return create(name, Peers.class.getClassLoader());
    }

    static Peer create(String name, ClassLoader loader) throws ReflectiveOperationException {
        return Class.forName(CLASSES.getOrDefault(name, name), true, loader)
                .asSubclass(Peer.class)
                .getDeclaredConstructor()
                .newInstance();
    }
}
